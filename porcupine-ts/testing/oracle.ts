import type { CheckResult, CheckVerdict } from '../check-result.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import type { Operation } from '../history/operation.ts';

/**
 * A brute-force oracle for tests. It applies the definition of linearizability directly, trying
 * every order that respects real time, so it only suits histories of a few operations.
 */
export function isLinearizable<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
): boolean {
  return extend(model, new Map(), history);
}

/** Returns the verdict of a check's algorithms, before a doubt has withdrawn a pass. */
export function verdictOfOrders({
  verdict,
  ambiguity,
}: Pick<CheckResult<unknown, unknown>, 'verdict' | 'ambiguity'>): CheckVerdict {
  return ambiguity === undefined ? verdict : 'ok';
}

function extend<S, I, O>(
  model: Model<S, I, O>,
  states: ReadonlyMap<string, S>,
  left: readonly Operation<I, O>[],
): boolean {
  if (left.every((operation) => operation.return === undefined)) return true;
  return left.some((next) => {
    const others = left.filter((operation) => operation !== next);
    if (others.some((other) => (other.return ?? Infinity) < next.call)) return false;
    const key = model.partitionKey?.(next.input) ?? '';
    const before = states.has(key) ? (states.get(key) as S) : model.init();
    const after = model.step(before, next.input, next.output);
    return after !== ILLEGAL && extend(model, new Map(states).set(key, after), others);
  });
}
