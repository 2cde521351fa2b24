import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { checkWritableFolder, writeFile } from '../../../framework/common/node-write-file.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { orFileError } from '../../../framework/report/store/node-file-errors.ts';
import { prepareFolder } from '../../../framework/report/store/node-output-folder.ts';

/**
 * Checks that the output folder can be written. Call it before a run that may take long.
 * @throws UsageError unless the folder is empty or does not exist
 * @throws FileError if it cannot be written
 */
export function checkOutFolder(folder: string): void {
  // An empty path would resolve to the working directory.
  if (folder === '') throw new UsageError('--out: the folder name is empty');
  checkWritableFolder(folder);
  if (existsSync(folder) && orFileError(folder, () => readdirSync(folder), 'read').length > 0)
    throw new UsageError(`--out: ${folder} is not empty; choose a new or empty folder`);
}

/**
 * Writes the files of a job. If one of them fails, the others are removed. The folder itself is
 * never replaced, because it may be a link or a mount point.
 * @throws FileError if a file cannot be written
 */
export function writeOutFolder(
  folder: string,
  files: readonly (readonly [string, string])[],
): void {
  checkOutFolder(folder);
  if (files.length === 0) prepareFolder(folder);
  const written: string[] = [];
  try {
    for (const [name, content] of files) {
      writeFile(join(folder, name), content, { isNew: true });
      written.push(join(folder, name));
    }
  } catch (error) {
    for (const file of written) rmSync(file, { force: true });
    throw error;
  }
}
