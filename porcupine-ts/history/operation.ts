/**
 * One client operation, with its input, its output and the interval in which it ran.
 *
 * `call` and `return` are timestamps on a common axis: event sequence numbers, or times in any
 * unit. Intervals are closed, so `[10, 20]` and `[20, 30]` overlap and may take effect in either
 * order. With equal timestamps, a call therefore counts as earlier than a return. Strictly
 * increasing sequence numbers avoid this ambiguity. If the history is linearizable only when two
 * such operations of the same client take effect in reverse order, the verdict is `unknown`.
 *
 * **Pending operations.** An operation without `return` is pending, because its client crashed, the
 * run ended or the result was "maybe". It may have taken effect at any time after `call`, or never,
 * and the checker considers both. It must not have an `output`. Do not drop pending operations from
 * a history, because others may have read their effect.
 *
 * An operation with a `return` but no `output` took effect within its interval, with an unknown
 * result. If the model needs that result, the history cannot pass.
 */
export interface Operation<I, O> {
  /**
   * The calling client. A client has one operation in progress at a time. See
   * {@link validateHistory}.
   */
  readonly clientId: string | number;
  readonly input: I;
  /** Timestamp of the call. Must be a finite number. */
  readonly call: number;
  /** The operation's result. Absent if it is unknown. */
  readonly output?: O | undefined;
  /** Timestamp of the return, which must be finite and at least `call`. Absent if it is pending. */
  readonly return?: number | undefined;
  /** Arbitrary data for the caller's own use. The checker ignores it. */
  readonly metadata?: unknown;
}

/** Name of the synthetic client that sets up initial states. */
export const INITIAL_CLIENT = '(initial state)';

/** A list of operations that may be created on demand. An array satisfies this interface. */
export interface OperationList<I, O> {
  readonly length: number;
  at(index: number): Operation<I, O> | undefined;
}

/** Returns true if the operation never returned. */
export function isPending(operation: Operation<unknown, unknown>): boolean {
  return operation.return === undefined;
}

/**
 * Returns true if a run has recorded that the operation's client made another call before the
 * operation returned. Without that record, such an overlap indicates wrong timestamps.
 */
export function isConcurrent({ metadata }: Operation<unknown, unknown>): boolean {
  return (metadata as { readonly isConcurrent?: unknown } | undefined)?.isConcurrent === true;
}
