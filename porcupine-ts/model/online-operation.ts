import type { Operation } from '../history/operation.ts';

/** The caller's identifier for an operation. */
export type OperationId = string | number;

/**
 * An operation in an online check. Its timestamps are unique event numbers. Without `return` it is
 * pending so far, and `open` says whether it can still return.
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
