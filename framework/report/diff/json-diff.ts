import type { TraceRecord } from '../../../sim/index.ts';
import type { Alignment, Difference } from './alignment.ts';
import type { ComparedRun, Comparison } from './compare-runs.ts';
import { differenceWords } from './difference-words.ts';

/** Converts a comparison to the object that `diff --json` prints. */
export function comparisonData(comparison: Comparison): object {
  const { a, b, isSame, plans, alignment, first, substance, counts, operations } = comparison;
  const optionalDifference = (difference: Difference | undefined): object | undefined =>
    difference === undefined ? undefined : differenceData(alignment, difference);
  return {
    format: 1,
    kind: 'diff',
    isSame,
    a: runData(a),
    b: runData(b),
    plans,
    first: optionalDifference(first),
    firstInSubstance: optionalDifference(substance),
    events: counts,
    operations,
  };
}

function runData({ name, result }: ComparedRun): object {
  const { scenario, seed, verdict, check, reason, event, digest, repro } = result;
  return { name, scenario, seed, verdict, check, reason, event, digest, repro };
}

function differenceData(alignment: Alignment, difference: Difference): object {
  const { kind } = difference;
  const words = differenceWords(alignment, difference);
  const [a, b] = eventsOf(alignment, difference);
  return { kind, words, a, b };
}

function eventsOf(
  { a, b }: Alignment,
  difference: Difference,
): [TraceRecord | undefined, TraceRecord | undefined] {
  if (difference.kind !== 'only') return [a.at(difference.a).event, b.at(difference.b).event];
  const { side, at } = difference;
  return side === 'a' ? [a.at(at).event, undefined] : [undefined, b.at(at).event];
}
