/** Finds the outages that a pass must mention, although no limit has made them a failure. */
import type { HistoryLine } from '../../../definitions/define/history.ts';
import { lengthMs, outagesOf, type IntervalUs } from '../../../definitions/measure/outages.ts';
import { recordOfOperations } from '../../../definitions/measure/work-record.ts';
import { sum } from '../../../common/sum.ts';

/** An ordinary election can fill most of a fault that is shorter than this, in ms. */
const LONG_FAULT_MS = 3000;

/** Returns the time in ms for which long outages filled most of a long fault, if they did. */
export function longestStallMs(
  history: readonly HistoryLine[],
  faults: readonly IntervalUs[],
): number | undefined {
  const long = faults.filter((fault) => lengthMs(fault) >= LONG_FAULT_MS);
  if (long.length === 0) return undefined;
  const outages = outagesOf(recordOfOperations(history, [], long.at(-1)!.untilUs)).filter(
    (outage) => 2 * lengthMs(outage) > LONG_FAULT_MS,
  );
  const stallsMs = long.flatMap((fault) => {
    const ms = sum(
      outages,
      ({ fromUs, untilUs }) =>
        Math.max(0, Math.min(untilUs, fault.untilUs) - Math.max(fromUs, fault.fromUs)) / 1000,
    );
    return 2 * ms > lengthMs(fault) ? ms : [];
  });
  return stallsMs.length === 0 ? undefined : Math.max(...stallsMs);
}
