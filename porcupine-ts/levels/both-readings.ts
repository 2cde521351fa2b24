import { withWarnings } from '../check-result.ts';
import type { Operation } from '../history/operation.ts';
import type { AnyModel } from '../model/model.ts';
import type { Ambiguity } from '../reading/doubt.ts';
import { readHistory } from '../reading/read-history.ts';
import { secondReadings } from '../reading/second-readings.ts';
import { withoutGuesses } from '../reading/weak-guess.ts';
import { type LevelResult, withoutLevels } from './level-result.ts';

/**
 * Checks levels, and leaves those unknown whose violation a doubt about the history could hide.
 * @param isLenient - as for `readHistory`
 */
export function underBothReadings<
  H extends readonly Operation<unknown, unknown>[],
  R extends LevelResult,
>(
  model: AnyModel,
  history: H,
  { level, isLenient }: { readonly level: string; readonly isLenient: boolean },
  check: (history: H) => R,
): R {
  let result = check(withoutGuesses(history));
  if (!Object.values(result.verdicts).includes('ok')) return result;
  const withdrawn = (reason: LevelResult['reason'], ambiguity: Ambiguity): R =>
    withoutLevels(result, level, () => true, { reason, ambiguity });
  const first = readHistory(model, history, isLenient);
  for (const reading of secondReadings(model, history, first, isLenient)) {
    if (reading.history === undefined) {
      if (reading.lost !== undefined) return withdrawn('ambiguous', reading.lost);
      result = withWarnings(result, reading.warnings);
      continue;
    }
    const { verdicts, anomalies, reason = result.reason, ambiguity } = check(reading.history as H);
    const isRefuted = Object.keys(verdicts).some(
      (one) => result.verdicts[one] === 'ok' && verdicts[one] === 'illegal',
    );
    const cause = isRefuted
      ? {
          reason: 'ambiguous' as const,
          ambiguity: reading.describe(anomalies[0]?.operations ?? []),
        }
      : { reason, ...(ambiguity && { ambiguity }) };
    result = withoutLevels(result, level, (one) => verdicts[one] !== 'ok', cause);
  }
  if (first.gap !== undefined) return withdrawn('unreadable', first.gap);
  return first.isVacuous && result.verdict === 'ok' ? { ...result, isVacuous: true } : result;
}
