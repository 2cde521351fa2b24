import type { RunMetrics, World } from '../../sim/index.ts';
import type { HistoryLine } from '../define/history.ts';
import { operationName } from '../define/latency.ts';

/**
 * Records the latency of each completed operation in the metric `operation`. Operations that
 * overlapped a fault are also recorded in `operation under faults`.
 */
export function measureOperations(
  { metrics }: RunMetrics,
  history: readonly HistoryLine[],
  underFaults: readonly HistoryLine[],
): void {
  const measure = (name: string, lines: readonly HistoryLine[]): void => {
    for (const { status, client, input, invokedUs, completedUs } of lines) {
      if (status !== 'ok' || completedUs === undefined) continue;
      const op = operationName(input);
      metrics.measure(completedUs, 'world', name, client, op, completedUs - invokedUs);
    }
  };
  measure('operation', history);
  measure('operation under faults', underFaults);
}

type FaultTimes = World['faultTimes'];

/** Returns the completed operations that overlapped a fault that had an effect. */
export function underFaults(history: readonly HistoryLine[], faults: FaultTimes): HistoryLine[] {
  const times = mergeIntervals(faults);
  return history.filter(({ status, invokedUs, completedUs }) => {
    if (status !== 'ok' || completedUs === undefined) return false;
    const last = times.findLast(({ fromUs }) => fromUs <= completedUs);
    return last !== undefined && last.untilUs > invokedUs;
  });
}

/** Merges overlapping intervals and sorts them by start time. */
function mergeIntervals(times: FaultTimes): FaultTimes {
  const all: { readonly fromUs: number; untilUs: number }[] = [];
  for (const time of times.toSorted((a, b) => a.fromUs - b.fromUs)) {
    const last = all.at(-1);
    if (last === undefined || time.fromUs > last.untilUs) all.push({ ...time });
    else last.untilUs = Math.max(last.untilUs, time.untilUs);
  }
  return all;
}
