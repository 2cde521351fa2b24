import { buildTimeline } from '../history/timeline.ts';
import type { Operation } from '../history/operation.ts';

/** Number of columns between consecutive calls and returns. */
const STEP = 2;

/**
 * Draws each operation as a bar from call to return (`|--|`), on lines of equal length. Time runs
 * to the right, with events evenly spaced. A pending operation extends to the end (`|---...`).
 */
export function drawIntervals(operations: readonly Operation<unknown, unknown>[]): string[] {
  const { entries, callAt, returnAt } = buildTimeline(operations);
  const width = (entries.length - 1) * STEP + 1;
  return operations.map(({ return: end }, index) => {
    const from = callAt[index]! * STEP;
    const bar =
      end === undefined
        ? `|${'-'.repeat(Math.max(width - from - 4, 0))}...`
        : `|${'-'.repeat((returnAt[index]! - callAt[index]!) * STEP - 1)}|`;
    return (' '.repeat(from) + bar).padEnd(width);
  });
}
