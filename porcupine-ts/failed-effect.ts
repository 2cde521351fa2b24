import { checkOperations } from './check.ts';
import type { Operation } from './history/operation.ts';
import type { Model } from './model/model.ts';
import type { MinimalHistory } from './explain/minimise.ts';
import { withoutGuesses } from './reading/weak-guess.ts';

/**
 * The maximum number of search steps for testing whether an illegal history becomes linearizable if
 * an operation that was recorded as failed had in fact taken effect.
 */
const MAX_STEPS = 200_000;

/**
 * Finds an operation that was recorded as failed, but that would make an illegal history
 * linearizable if it had in fact taken effect. This happens with databases that report a timeout as
 * a failure.
 *
 * @param failed - operations that were left out of the history because they reportedly had no
 * effect
 * @returns undefined if none would resolve it, or if several would, as is common when values repeat
 */
export function effectOfFailed<S, I, O>(
  model: Model<S, I, O>,
  { history }: MinimalHistory<I, O>,
  failed: readonly Operation<I, O>[],
): Operation<I, O> | undefined {
  const [first] = history;
  if (first === undefined) return undefined;
  const key = model.partitionKey?.(first.input);
  const others = failed.filter(({ input }) => model.partitionKey?.(input) === key);
  const [only, ...more] = neededOperations(model, history, others);
  if (only === undefined || more.length > 0) return undefined;
  const rest = others.filter((each) => each !== only);
  return neededOperations(model, history, rest).length === 0 ? only : undefined;
}

/**
 * Checks the history again with the failed operations added as pending ones. Returns the failed
 * operations that take effect in the resulting linearization, if there is one.
 */
function neededOperations<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  failed: readonly Operation<I, O>[],
): Operation<I, O>[] {
  if (failed.length === 0) return [];
  const pending = failed.map(({ clientId, input, call }) => ({ clientId, input, call }));
  const all = [...withoutGuesses(history), ...pending];
  const { linearization = [] } = checkOperations(model, all, { maxSteps: MAX_STEPS });
  return linearization
    .flat()
    .filter((index) => index >= history.length)
    .map((index) => failed[index - history.length]!);
}
