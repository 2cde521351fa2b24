import { printJson } from '../terminal/output.ts';
import type { Reporter } from './reporter.ts';
import type { OtherRun } from '../../framework/harness/sweep/other-tests.ts';

/** Prints one line of JSON per seed, and one per sweep. */
export function jsonReporter(): Reporter {
  let otherRuns: OtherRun[] | undefined;
  return {
    onSweepStart: ({ otherTests }) => void (otherRuns = otherTests && []),
    onOtherRun: (run) => void otherRuns?.push(run),
    onRun: (result) => printJson(result),
    onSweepEnd: ({ summary, header: { row } }) => printJson({ summary, row, otherRuns }),
  };
}
