import { valueJson } from '../model/excerpt.ts';
import type { Model } from '../model/model.ts';
import type { Operation } from '../history/operation.ts';
import { calledAt, returnedAt } from '../history/format-time.ts';

/** Names an operation's client, as in `client 3`. A name of several words is quoted. */
export function describeClient({
  clientId,
}: Pick<Operation<unknown, unknown>, 'clientId'>): string {
  return `client ${String(clientId).includes(' ') ? JSON.stringify(clientId) : String(clientId)}`;
}

/** Formats an operation on one line, with its client and its call and return times. */
export function describeOperation<S, I, O>(
  model: Model<S, I, O>,
  operation: Operation<I, O>,
): string {
  const what = describeCall(model, operation);
  const end = operation.return === undefined ? 'pending' : `returned at ${returnedAt(operation)}`;
  return `client ${String(operation.clientId)}: ${what} (called at ${calledAt(operation)}, ${end})`;
}

/** Formats an operation's input and output on one line, for example `get("x") -> "a"`. */
export function describeCall<S, I, O>(
  model: Pick<Model<S, I, O>, 'describeOperation'>,
  { input, output }: Pick<Operation<I, O>, 'input' | 'output'>,
): string {
  return (
    model.describeOperation?.(input, output) ?? `${describeJson(input)} -> ${describeJson(output)}`
  );
}

/** Formats an operation's metadata on one line. Returns undefined if it has none. */
export function describeMetadata(
  model: Pick<Model<unknown, unknown, unknown>, 'describeOperationMetadata'>,
  metadata: unknown,
): string | undefined {
  if (metadata === undefined) return undefined;
  return model.describeOperationMetadata?.(metadata) ?? describeJson(metadata);
}

/** Formats a state on one line. */
export function describeState<S>(model: { describeState?(state: S): string }, state: S): string {
  return model.describeState?.(state) ?? describeJson(state);
}

function describeJson(value: unknown): string {
  return value === undefined ? '?' : valueJson(value);
}
