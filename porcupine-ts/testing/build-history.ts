import type { Operation } from '../history/operation.ts';

/** Builds a completed operation. */
export function done<I, O>(
  clientId: string | number,
  call: number,
  end: number,
  input: I,
  output: O,
): Operation<I, O> {
  return { clientId, call, return: end, input, output };
}

/** Builds a pending operation. */
export function pending<I>(clientId: string | number, call: number, input: I): Operation<I, never> {
  return { clientId, call, input };
}

/** Builds a history in which one client runs the operations one after another. */
export function inSequence(
  ...calls: readonly (readonly [input: unknown, output: unknown])[]
): Operation<unknown, unknown>[] {
  return calls.map(([input, output], i) => done(1, 2 * i, 2 * i + 1, input, output));
}
