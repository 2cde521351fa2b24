import type { CheckResult, Violation } from '../check-result.ts';
import type { OperationId } from '../model/online-operation.ts';

/**
 * The verdict of an online check in progress.
 *
 * - `ok so far`: no violation is certain yet.
 * - `illegal`: there is a violation, and no later event can undo it.
 * - `unknown`: a limit or a doubt about the history may have hidden a violation.
 */
export type OnlineVerdict = 'ok so far' | 'illegal' | 'unknown';

/**
 * A violation found online. Operations are numbered in call order, and timestamps are event
 * numbers.
 */
export interface OnlineViolation<I, O> extends Omit<Violation<I, O>, 'attempt'> {
  /** The id that was passed to `call` for the operation that the violation is blamed on. */
  readonly id: OperationId;
  /** The ids passed to `call` for the operations in `operations`, in the same order. */
  readonly ids: readonly OperationId[];
}

/**
 * The final result of an online check. It contains no linearization, because the checker does not
 * store one. The reason `memory` means that `maxConfigurations` was reached.
 */
export interface OnlineResult<I, O> extends Omit<
  CheckResult<I, O>,
  'linearization' | 'parts' | 'violation'
> {
  /** The violation. Set if and only if the verdict is `illegal`. */
  readonly violation?: OnlineViolation<I, O>;
}
