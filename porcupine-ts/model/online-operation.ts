import type { Operation } from '../history/operation.ts';

/** The caller's identifier for an operation. */
export type OperationId = string | number;

/**
 * An operation in a history that is checked while it is being produced. Its timestamps are unique
 * event numbers. If `return` is unset, the operation is either still in progress (`open` is true)
 * or was abandoned (`open` is false).
 */
export interface OnlineOperation<I, O> extends Operation<I, O> {
  readonly id: OperationId;
  /** Number of operations that were called before this one. */
  readonly index: number;
  /** True if the operation can still return. */
  open: boolean;
  output: O | undefined;
  return: number | undefined;
}
