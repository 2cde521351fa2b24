import type { SavedGrade } from '../../../tools/grade/class/kept.ts';
import { forStudent, REPORT_WIDTH } from '../../../tools/grade/class/student-report.ts';
import type { Grade, GradeRow } from '../../../tools/grade/grade-rows.ts';
import type { GradeJob } from '../../../tools/grade/solution/job.ts';
import { together, type Reporter } from '../../reporters/reporter.ts';
import { tableReporter } from './table.ts';
import { timingRows } from './tests.ts';

/** A grade as its student receives it, which is without the saved runs. */
export interface StudentReport extends Required<SavedGrade> {
  /** The whole report, as it would appear on a terminal. */
  readonly report: string;
  /** Adapts the paths and commands in a text to the student's folder. */
  readonly adapt: (text: string) => string;
}

/**
 * Follows the grade of one solution, and passes its report to `receive` at the end.
 * @param overrides the settings in which the report differs from the grade
 */
export function studentReporter(
  receive: (report: StudentReport) => void,
  overrides: Partial<Pick<GradeJob, 'maxExplained'>> = {},
): Reporter {
  const lines: string[] = [];
  const rows: GradeRow[] = [];
  const durationsMs: number[] = [];
  const table = tableReporter((text) => void lines.push(text), REPORT_WIDTH);
  let job: GradeJob | undefined;
  const saving = timingRows((row, wallMs) => {
    rows.push(row);
    durationsMs.push(wallMs);
  });
  return together(saving, {
    ...table,
    // The student gets the report only when it is complete.
    onEarlyFailure: () => undefined,
    onGradeStart: (started) => table.onGradeStart?.((job = { ...started, ...overrides })),
    onGradeEnd(result) {
      const kinds = result.kinds.map((kind) => ({ ...kind, folder: undefined }));
      const grade: Grade = { ...result, kinds };
      table.onGradeEnd?.(grade);
      const paths = job ?? { name: grade.file, file: grade.file };
      const adapt = (text: string): string => forStudent(text, paths);
      receive({ grade, rows, durationsMs, report: lines.join('\n'), adapt });
    },
  });
}
