import type { RunMetrics } from '../../sim/index.ts';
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
