/** Leaves results for Gradescope after an error, even one in the command's arguments. */
import { unscoredResults } from '../../tools/grade/report/node-gradescope.ts';
import { writeFile } from '../../framework/common/node-write-file.ts';
import { rejectSubmittedOutputs } from './options/submitted-outputs.ts';
import { checkOutputs } from '../options/output-options.ts';
import { rejectIfRead } from '../../framework/common/node-outputs.ts';

/**
 * Never throws, because the command is about to report the first error.
 * @param words the command's arguments, which may not have been parsed. Each may name an input
 */
export function writeGradescopeError(
  file: string,
  words: readonly string[],
  message: string,
): void {
  try {
    rejectIfRead(file);
    checkOutputs([{ option: '--reporter gradescope', file }], words);
    rejectSubmittedOutputs(words);
    writeFile(file, unscoredResults(`faultlab: ${message}`));
  } catch {
    // The first error may be that this file cannot be written.
  }
}
