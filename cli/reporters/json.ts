import { statusOf } from '../../tools/grade/grade-rows.ts';
import { printJson } from '../terminal/output.ts';
import { ProgressLine } from '../terminal/progress.ts';
import { gradeProgress } from '../course/reporters/progress.ts';
import { together, type Reporter } from './reporter.ts';
import type { OtherRun } from '../../framework/harness/sweep/other-tests.ts';

/** Prints one line of JSON per seed or graded test, and one per sweep or solution. */
export function jsonReporter(): Reporter {
  let otherRuns: OtherRun[] | undefined;
  return together(gradeProgress(new ProgressLine()), {
    onSweepStart: ({ otherTests }) => void (otherRuns = otherTests && []),
    onOtherRun: (run) => void otherRuns?.push(run),
    onRun: (result) => printJson(result),
    onSweepEnd: ({ summary, header: { row } }) => printJson({ summary, row, otherRuns }),
    onRow: (row) => printJson({ ...row, status: statusOf(row) }),
    onGradeEnd: (grade) => printJson({ grade }),
  });
}
