import { statusOf } from '../../../tools/grade/grade-rows.ts';
import { together, type Reporter } from '../../reporters/reporter.ts';
import { printJson } from '../../terminal/output.ts';
import { ProgressLine } from '../../terminal/progress.ts';
import { gradeProgress } from './progress.ts';

/** Prints one line of JSON per graded test, and one per solution. */
export function gradeJsonReporter(): Reporter {
  return together(gradeProgress(new ProgressLine()), {
    onRow: (row) => printJson({ ...row, status: statusOf(row) }),
    onGradeEnd: (grade) => printJson({ grade }),
  });
}
