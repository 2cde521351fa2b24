import type { OnlineOperation } from './online-operation.ts';

/**
 * Checks one partition of a history, such as one key, while the history is being produced.
 *
 * The checker is notified, in time order, when an operation is called, returns or is abandoned.
 * Suppose that some event makes the history illegal. The checker must report the violation by the
 * time that all operations in progress at that event have returned or been abandoned. At the end of
 * a run, all operations that are still in progress are abandoned.
 */
export interface OnlinePart<I, O> {
  /**
   * The result so far. `open` means that no violation has been found and no limit has been reached.
   * Any other value is final, and the checker then needs no more events.
   */
  readonly outcome: OnlineOutcome<I, O>;
  /** Number of operations that this checker holds in memory. */
  readonly held: number;
  /** Records that an operation was called. */
  call(operation: OnlineOperation<I, O>): void;
  /** Records that an operation returned or was abandoned. */
  settle(operation: OnlineOperation<I, O>): void;
}

/**
 * The state of an online check: `open` if it has found no violation so far, `steps` or `memory` if
 * it gave up at that limit, or the evidence of a violation.
 */
export type OnlineOutcome<I, O> = 'open' | 'steps' | 'memory' | OnlineEvidence<I, O>;

/** The reason why the operations so far are not linearizable. */
export interface OnlineEvidence<I, O> {
  /** The category of the violation, without keys, values, versions or clients. */
  readonly kind: string;
  /** A one-line explanation of the violation. */
  readonly reason: string;
  /** The operation that exposes the violation, such as a stale read. */
  readonly culprit: OnlineOperation<I, O>;
  /** The operations that `reason` mentions, including `culprit`. */
  readonly operations: readonly OnlineOperation<I, O>[];
}

/** The step and memory limits of an online check, shared by the checkers of all partitions. */
export interface OnlineBudget {
  /** The number of times that the model has been applied so far, summed over all partitions. */
  steps: number;
  readonly maxSteps: number;
  /**
   * The maximum number of possibilities (a state, and which operations have taken effect) that one
   * checker may track at a time.
   */
  readonly maxConfigurations: number;
}
