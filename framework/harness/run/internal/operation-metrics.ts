import type { RunMetrics, World } from '../../../../sim/index.ts';
import type { HistoryLine } from '../../../definitions/define/history.ts';
import { operationName } from '../../../definitions/define/latency.ts';
import { partitionPoint } from '../../../common/lists.ts';

/** An operation of a client, or a task of a job. */
export type Work = Pick<HistoryLine, 'status' | 'invokedUs' | 'completedUs'>;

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
    return status === 'ok' && completedUs !== undefined && overlaps(times, invokedUs, completedUs);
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

/** Returns true if a fault was in force while any of the work was in progress. */
export function meetsFaults(work: readonly Work[], faults: FaultTimes): boolean {
  const times = mergeIntervals(faults);
  return work.some(({ invokedUs, completedUs = Infinity }) =>
    overlaps(times, invokedUs, completedUs),
  );
}

/** Returns true if one of the sorted, disjoint intervals overlaps the given one. */
function overlaps(times: FaultTimes, fromUs: number, untilUs: number): boolean {
  const started = partitionPoint(times.length, (i) => times[i]!.fromUs <= untilUs);
  return started > 0 && times[started - 1]!.untilUs > fromUs;
}
