import { type CheckOptions, interruptionOf } from './check-options.ts';
import type { CheckResult } from './check-result.ts';
import { checkInTurns } from './check-in-turns.ts';
import { operationsOf, type AnyHistory } from './history/recorded.ts';
import { nextTurn, now } from './host.ts';
import type { Model } from './model/model.ts';

/** How long an asynchronous check runs before it yields, in milliseconds (half a display frame). */
const THREAD_MS = 8;

/**
 * Checks whether a history is linearizable: whether every operation can take effect at one instant
 * between its call and its return, so that all results match the sequential model (Herlihy & Wing
 * 1990).
 *
 * The problem is NP-complete (Gibbons & Korach 1997). In the worst case, the general search is
 * exponential in the number of concurrent operations in one partition, but it is roughly linear for
 * histories of correct systems. Without `timeoutMs` or `signal`, the result and the step count are
 * the same on every machine. A search that needs more than 1 GiB of memory returns `unknown`.
 *
 * @param model - the sequential specification of the object
 * @param history - operations in any order; see `Operation` for timestamps and pending
 * operations. The `history` of a Faultlab run gets the verdict that it had in the run
 * @throws HistoryError if the history is malformed
 * @throws ModelError if the model breaks its contract
 * @throws RangeError if a limit is negative or NaN
 */
export function checkOperations<S, I, O>(
  model: Model<S, I, O>,
  history: AnyHistory<I, O>,
  options: CheckOptions = {},
): CheckResult<I, O> {
  const interruption = interruptionOf(options);
  const check = checkInTurns(model, operationsOf(history, model.name), options);
  let turn = check.next();
  while (turn.done !== true) turn = check.next(interruption(turn.value));
  return turn.value;
}

/**
 * Like {@link checkOperations}, but yields to the event loop every few milliseconds, so that a web
 * page stays responsive and `signal` can be aborted. The result is the same.
 *
 * @returns a promise that rejects with the errors that {@link checkOperations} throws
 */
export async function checkOperationsAsync<S, I, O>(
  model: Model<S, I, O>,
  history: AnyHistory<I, O>,
  options: CheckOptions = {},
): Promise<CheckResult<I, O>> {
  const interruption = interruptionOf(options);
  const check = checkInTurns(model, operationsOf(history, model.name), options);
  let since = now();
  let turn = check.next();
  while (turn.done !== true) {
    if (now() - since >= THREAD_MS) {
      // oxlint-disable-next-line no-await-in-loop -- the pauses must happen one after another
      await nextTurn();
      since = now();
    }
    turn = check.next(interruption(turn.value));
  }
  return turn.value;
}
