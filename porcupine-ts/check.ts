import { type CheckOptions, interruptionOf } from './check-options.ts';
import { type CheckResult, withWarnings } from './check-result.ts';
import { checkInTurns, type Turns } from './check-in-turns.ts';
import { SWAP_WARNING, withoutSwaps } from './history/client-ties.ts';
import type { Operation } from './history/operation.ts';
import { operationsOf, type AnyHistory } from './history/recorded.ts';
import { nextTurn, now } from './host.ts';
import type { AnyModel, Model } from './model/model.ts';
import { misspellingWarnings } from './reading/misspelled-values.ts';
import { MALFORMED } from './reading/unchecked.ts';
import { ambiguityOf, secondReadings, unconfirmedWarnings } from './reading/weak-guess.ts';

/** How long an asynchronous check runs before it yields, in milliseconds (half a display frame). */
const THREAD_MS = 8;

/** Limits the further checks, which only decide whether to add advice or a warning. */
const ADVICE_STEPS = 100_000;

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
  const check = checkEveryReading(model, operationsOf(history, model.name), options);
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
  const check = checkEveryReading(model, operationsOf(history, model.name), options);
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

/** Checks a history, and confirms a pass without the weak guesses of its file's parser. */
function* checkEveryReading<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  options: CheckOptions,
): Turns<CheckResult<I, O>> {
  let result = yield* checkWithAdvice(model, history, options);
  if (result.verdict !== 'ok') return result;
  for (const reading of secondReadings(model, history)) {
    if (reading.history === undefined) {
      result = withWarnings(result, unconfirmedWarnings(reading));
      continue;
    }
    const maxSteps = Math.max(0, (options.maxSteps ?? Infinity) - result.steps);
    const limited = { ...options, maxSteps, verbose: false };
    const { result: second } = yield* checkInTurns(model, reading.history, limited);
    result = { ...result, steps: result.steps + second.steps };
    if (second.verdict === 'ok') continue;
    const { linearization: _linearization, ...rest } = result;
    if (second.violation === undefined)
      return { ...rest, verdict: 'unknown', reason: second.reason! };
    const { index, operations } = second.violation;
    const ambiguity = ambiguityOf(reading, [index, ...operations]);
    return { ...rest, verdict: 'unknown', reason: 'ambiguous', ambiguity };
  }
  return result;
}

/** Checks a history, and adds warnings and the model's advice. Neither changes the verdict. */
function* checkWithAdvice<S, I, O>(
  model: Model<S, I, O>,
  recorded: readonly Operation<I, O>[],
  options: CheckOptions,
): Turns<CheckResult<I, O>> {
  const { result: plain, reading, probe } = yield* checkInTurns(model, recorded, options);
  const { operations: history, unchecked, warnings } = reading;
  const modelWarnings = probe?.warnings(unchecked !== undefined) ?? [];
  const misspellings = misspellingWarnings(history, plain.violation?.operations ?? []);
  const result = withWarnings(plain, [...warnings, ...modelWarnings, ...misspellings]);
  if (yield* dependsOnSwap(model, history, result)) return withWarnings(result, [SWAP_WARNING]);
  const { violation } = result;
  if (violation === undefined || violation.kind === MALFORMED || !model.advise) return result;
  const key = model.partitionKey?.(violation.operation.input);
  const partition = history.filter(({ input }) => model.partitionKey?.(input) === key);
  const advice = model.advise(partition, options.closedMaybe ?? false);
  if (advice === undefined) return result;
  const other = yield* checkInTurns(model as AnyModel, advice.history, { maxSteps: ADVICE_STEPS });
  if (other.result.verdict === 'illegal') return result;
  return { ...result, violation: { ...violation, reason: `${violation.reason}. ${advice.text}` } };
}

/** True if a history passes only because equal timestamps let a client's operations swap. */
function* dependsOnSwap(
  model: AnyModel,
  history: readonly Operation<unknown, unknown>[],
  { linearization = [], steps }: CheckResult<unknown, unknown>,
): Turns<boolean> {
  let maxSteps = ADVICE_STEPS + 2 * steps;
  for (const stricter of withoutSwaps(model, history, linearization)) {
    const { result } = yield* checkInTurns(model, stricter, { maxSteps });
    if (result.verdict !== 'ok') return result.verdict === 'illegal';
    maxSteps -= result.steps + stricter.length;
    if (maxSteps <= 0) break;
  }
  return false;
}
