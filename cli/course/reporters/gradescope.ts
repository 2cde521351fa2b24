import { REPORT_WIDTH as width } from '../../../tools/grade/class/student-report.ts';
import { gradescopeResults, unscoredResults } from '../../../tools/grade/report/node-gradescope.ts';
import { studentReporter } from './student.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';
import type { Reporter } from '../../reporters/reporter.ts';

/** Writes the grade of one solution as Gradescope's results. */
export function gradescopeReporter(file: string): Reporter {
  // If the command is killed, the results of an earlier command must not remain.
  writeFile(file, unscoredResults('Grading did not finish.'));
  return studentReporter((report) => writeFile(file, gradescopeResults({ ...report, width })), {
    maxExplained: 1,
  });
}
