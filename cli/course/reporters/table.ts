import type { Grade } from '../../../tools/grade/grade-rows.ts';
import { GradeTable } from '../../../tools/grade/report/grade.ts';
import type { GradeJob } from '../../../tools/grade/solution/job.ts';
import { visible } from '../../../framework/report/fold.ts';
import { print } from '../../terminal/output.ts';
import { ProgressLine } from '../../terminal/progress.ts';
import { pageWidth } from '../../../framework/report/text/node-width.ts';
import { together, type Reporter } from '../../reporters/reporter.ts';
import { gradeProgress } from './progress.ts';

/** Formats the table of results and the score of one solution, and passes the text to `write`. */
export function tableReporter(write: (text: string) => void, width: number): Reporter {
  let job: GradeJob;
  let table: GradeTable | undefined;
  return {
    onGradeStart: (started) => void (job = started),
    onPlan(tests, { exported, about, hash: code }, notes) {
      const { name: file, repeated = [], maxExplained } = job;
      const range = repeated.length > 0 ? undefined : job.range;
      const description = about ?? exported.join(', ');
      table = new GradeTable({ file, tests, description, notes, code, range, width, maxExplained });
      write(table.heading());
    },
    onEarlyFailure: (test, failure) => write(table!.earlyFailure(test, failure)),
    onRow: (row) => table!.add(row).forEach((line) => write(line)),
    onGradeEnd(grade) {
      if (grade.error !== undefined) write(errorOf(grade));
      else if (grade.notJudged !== undefined) write(`not judged: ${visible(grade.notJudged)}`);
      else if (table !== undefined) write(table.end(grade));
    },
  };
}

/** Prints the table of one solution on the terminal, with a status line. */
export function terminalReporter(): Reporter {
  const status = new ProgressLine();
  const table = tableReporter(print, pageWidth());
  return together(gradeProgress(status), {
    ...table,
    onGradeEnd(grade) {
      if (grade.error === undefined) table.onGradeEnd?.(grade);
      else process.stderr.write(`faultlab: ${errorOf(grade)}\n`);
    },
  });
}

function errorOf({ file, error = '' }: Grade): string {
  return visible(error.includes(file) ? error : `${file}: ${error}`);
}
