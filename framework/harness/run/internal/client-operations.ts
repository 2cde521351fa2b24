/** Follows the clients' operations and their RPCs for a user's invariants. It adds no event. */
import { pack, type World } from '../../../../sim/index.ts';
import type { Owner } from '../../../../sim/kernel/event.ts';
import type {
  ClientOperation,
  ClientRequest,
} from '../../../../sim/machine/operation-invariant.ts';
import type { HistoryLine, HistoryWatcher } from '../../../definitions/define/history.ts';
import type { MessageFormat } from '../../../definitions/define/per-run.ts';
import { strictValue } from '../../../definitions/define/strict-values.ts';
import { labFieldGuard } from './operation-fields.ts';

/** An operation that has ended, as an invariant gets it and as the history has it. */
export interface EndedOperation {
  readonly operation: ClientOperation;
  readonly line: HistoryLine;
  /** Undefined unless the call has thrown. */
  readonly error: unknown;
}

/** The requests of each operation that one incarnation of a node has in progress. */
type Open = Map<HistoryLine, ClientRequest[]>;

/**
 * Returns a watcher that passes each operation to `ended`, unless the run has already failed.
 * @param isLab true if the operations are those of a built-in lab, whose fields are known
 */
export function followOperations(
  { kernel, rpc }: World,
  format: MessageFormat,
  isLab: boolean,
  ended: (operation: EndedOperation) => void,
): HistoryWatcher {
  const [guardInput, guardOutput] = isLab ? [labFieldGuard('input'), labFieldGuard('output')] : [];
  const byCaller = new Map<Owner | undefined, Open>();
  const byLine = new Map<HistoryLine, Open>();
  // A message is copied at once, because its receiver may change it.
  const copy = (message: unknown): never => frozenCopy(format.decode(message));
  rpc.onCall = ({ caller, link: { to }, method }, args) => {
    const open = byCaller.get(caller);
    if (open === undefined || open.size === 0) return undefined;
    const request = { to, method, args: copy(args), reply: undefined };
    for (const requests of open.values()) requests.push(request);
    return (reply) => (request.reply = copy(reply));
  };
  return {
    called(line) {
      const open: Open = byCaller.get(kernel.current) ?? new Map();
      byCaller.set(kernel.current, open.set(line, []));
      byLine.set(line, open);
    },
    settled(line, error) {
      const open = byLine.get(line)!;
      const operation: ClientOperation = Object.freeze({
        client: line.client,
        incarnation: line.incarnation ?? 1,
        input: frozenCopy(line.input, guardInput),
        output: frozenCopy(line.output, guardOutput),
        callMs: line.invokedUs / 1000,
        returnMs: kernel.now / 1000,
        requests: strictValue(open.get(line)!.map(strictRequest)),
      });
      open.delete(line);
      byLine.delete(line);
      if (kernel.failure === undefined) kernel.inspect(() => ended({ operation, line, error }));
    },
  };
}

/** A literal is much faster to freeze than a spread. */
function strictRequest({ to, method, args, reply }: ClientRequest): ClientRequest {
  return strictValue({ to, method, args, reply });
}

/** Copies a value that has been sent or recorded, and is therefore plain data. */
function frozenCopy(value: unknown, guard = (copy: unknown): unknown => copy): never {
  return guard(freeze(pack(value).value)) as never;
}

function freeze(value: unknown): unknown {
  // Bytes cannot be frozen.
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  for (const part of Object.values(value)) freeze(part);
  return Object.freeze(value);
}
