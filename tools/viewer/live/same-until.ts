import type { RunData } from '../model/run-data.ts';

/** The columns of a trace that hold indexes into its table of strings. */
const strings = ['node', 'label', 'from', 'to'] as const;
const numbers = ['event', 'timeUs', 'n', ...strings] as const;

/**
 * Returns the time of the first record in which two runs differ, in µs, or Infinity if they are
 * identical.
 */
export function sameUntil(before: RunData, after: RunData): number {
  const length = Math.min(before.length, after.length);
  const earlier = (i: number): number => Math.min(before.timeUs[i]!, after.timeUs[i]!);
  // Each run has its own tables of strings and payloads, so equal IDs need not mean equal values.
  // IDs are assigned in order of first use. It is therefore enough to remember the highest ID
  // compared so far, and to compare values only for higher IDs.
  let [string, payload] = [0, 0];
  for (let i = 0; i < length; i++) {
    const differs =
      numbers.some((name) => before[name][i] !== after[name][i]) ||
      before.kindId(i) !== after.kindId(i) ||
      before.textId(i) !== after.textId(i) ||
      before.payloadId(i) !== after.payloadId(i);
    if (differs) return earlier(i);
    const named = strings.map((name) => before[name][i] as number);
    const last = Math.max(...named, before.kindId(i), before.textId(i));
    while (string < last) {
      string++;
      if (before.string(string) !== after.string(string)) return earlier(i);
    }
    if (before.payloadId(i) <= payload) continue;
    payload = before.payloadId(i);
    // A fault's payload is its entry in the plan, which includes its end. If that changes, the runs
    // differ only from the end on. The order of its fields also depends on how the plan was loaded.
    if (before.kindAt(i) === 'fault') continue;
    if (before.payloadText(i) !== after.payloadText(i)) return earlier(i);
  }
  if (before.length === after.length) return Infinity;
  return (before.length > length ? before : after).timeUs[length] as number;
}
