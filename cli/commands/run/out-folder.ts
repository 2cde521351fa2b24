import { checkWritableFolder } from '../../../framework/common/node-write-file.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { finishedEntries, writeFolder } from '../../../framework/report/store/node-whole-folder.ts';

/**
 * Checks that the output folder can be written. Call it before a run that may take long.
 * @throws UsageError unless the folder is empty or does not exist
 * @throws FileError if it cannot be written
 */
export function checkOutFolder(folder: string): void {
  // An empty path would resolve to the working directory.
  if (folder === '') throw new UsageError('--out: the folder name is empty');
  checkWritableFolder(folder);
  if (finishedEntries(folder).length > 0)
    throw new UsageError(`--out: ${folder} is not empty; choose a new or empty folder`);
}

/**
 * Writes all files of a job, or none.
 * @throws FileError if a file cannot be written
 */
export function writeOutFolder(
  folder: string,
  files: readonly (readonly [string, string])[],
): void {
  checkOutFolder(folder);
  writeFolder(folder, files);
}
