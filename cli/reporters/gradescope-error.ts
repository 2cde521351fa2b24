/** Leaves results for Gradescope after an error, even one in the command's arguments. */
import { unscoredResults } from '../../tools/grade/report/node-gradescope.ts';
import { writeReport } from './report-file.ts';

/** Never throws, because the command is about to report the first error. */
export function writeGradescopeError(file: string, message: string): void {
  try {
    writeReport(file, unscoredResults(`faultlab: ${message}`));
  } catch {
    // The first error may be that this file cannot be written.
  }
}
