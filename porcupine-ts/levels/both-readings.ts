import { withWarnings } from '../check-result.ts';
import type { Operation } from '../history/operation.ts';
import type { AnyModel } from '../model/model.ts';
import {
  ambiguityOf,
  secondReadings,
  unconfirmedWarnings,
  withoutGuesses,
} from '../reading/weak-guess.ts';
import type { LevelResult } from './level-result.ts';

/** Checks levels, and leaves those unknown that hold only because of a weak guess of the parser. */
export function underBothReadings<
  H extends readonly Operation<unknown, unknown>[],
  R extends LevelResult,
>(model: AnyModel, history: H, check: (history: H, isSecond: boolean) => R): R {
  let result = check(withoutGuesses(history), false);
  if (!Object.values(result.verdicts).includes('ok')) return result;
  for (const reading of secondReadings(model, history)) {
    if (reading.history === undefined) {
      result = withWarnings(result, unconfirmedWarnings(reading));
      continue;
    }
    const second = check(reading.history, true);
    const levels = Object.keys(result.verdicts);
    const lost = levels.filter(
      (one) => result.verdicts[one] === 'ok' && second.verdicts[one] !== 'ok',
    );
    if (lost.length === 0) continue;
    const verdicts = {
      ...result.verdicts,
      ...Object.fromEntries(lost.map((one) => [one, 'unknown'])),
    };
    const isRefuted = lost.some((one) => second.verdicts[one] === 'illegal');
    const involved = second.anomalies[0]?.operations ?? [];
    const cause = isRefuted
      ? { reason: 'ambiguous', ambiguity: ambiguityOf(reading, involved) }
      : { reason: second.reason ?? result.reason };
    result = {
      ...result,
      ...(result.verdict !== 'unknown' && cause),
      verdict: result.verdict === 'ok' && second.verdict !== 'ok' ? 'unknown' : result.verdict,
      level: levels.find((one) => verdicts[one] === 'ok') ?? 'unknown',
      verdicts,
    };
  }
  return result;
}
