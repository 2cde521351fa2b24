/** Finds the outages that a pass must mention, although no limit has made them a failure. */
import type { HistoryLine } from '../define/history.ts';
import { lengthMs, outagesOf, type Interval } from '../measure/outages.ts';
import { recordOfOperations } from '../measure/work-record.ts';

/** An ordinary election can fill most of a fault that is shorter than this, in ms. */
export const LONG_FAULT_MS = 3000;

/** Returns the longest outage that fills most of a long fault, in ms, or undefined without one. */
export function longestStallMs(
  history: readonly HistoryLine[],
  faults: readonly Interval[],
): number | undefined {
  const long = faults.filter((fault) => lengthMs(fault) >= LONG_FAULT_MS);
  if (long.length === 0) return undefined;
  const outages = outagesOf(recordOfOperations(history, [], long.at(-1)!.untilUs, false)).filter(
    (outage) => 2 * lengthMs(outage) > LONG_FAULT_MS,
  );
  const stallsMs = long.flatMap((fault) =>
    outages
      .map(
        ({ fromUs, untilUs }) =>
          (Math.min(untilUs, fault.untilUs) - Math.max(fromUs, fault.fromUs)) / 1000,
      )
      .filter((ms) => 2 * ms > lengthMs(fault)),
  );
  return stallsMs.length === 0 ? undefined : Math.max(...stallsMs);
}
