import type { OnlineOperation } from './online-operation.ts';

/**
 * Checks one partition of a history, such as one key, while the history is being produced.
 *
 * It is notified, in time order, when operations are called and when they settle (return or are
 * abandoned). It must report a violation no later than when all operations that were in progress at
 * the deciding event have settled. At the end of a run, the remaining calls are abandoned.
 */
export interface OnlinePart<I, O> {
  /** The result so far. Once it is no longer `open`, it is final and no more events are needed. */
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
  /** The operation to look at first. */
  readonly culprit: OnlineOperation<I, O>;
  /** The operations that the reason refers to, including the culprit. */
  readonly operations: readonly OnlineOperation<I, O>[];
}

/** The step and memory limits of an online check, shared by the checkers of all partitions. */
export interface OnlineBudget {
  /** Number of model steps so far, over all parts. */
  steps: number;
  readonly maxSteps: number;
  /**
   * The maximum number of possibilities (a state, and which operations have taken effect) that one
   * checker may track at a time.
   */
  readonly maxConfigurations: number;
}
