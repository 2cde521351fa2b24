import { statusOf } from '../../tools/grade/grade-rows.ts';
import { printJson, ProgressLine } from '../terminal/output.ts';
import { gradeProgress } from './grade/progress.ts';
import { together, type Reporter } from './reporter.ts';

/** Prints one line of JSON per seed or graded test, and one per sweep or solution. */
export function jsonReporter(): Reporter {
  return together(gradeProgress(new ProgressLine()), {
    onRun: (result) => printJson(result),
    onSweepEnd: ({ summary, header: { row } }) => printJson({ summary, row }),
    onRow: (row) => printJson({ ...row, status: statusOf(row) }),
    onGradeEnd: (grade) => printJson({ grade }),
  });
}
