import { renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { makeFolder } from '../../framework/report/store/node-make-folder.ts';
import { FileError } from '../../framework/harness/files/file-error.ts';
import { orFileError } from '../../framework/report/store/node-file-errors.ts';
import { prepareFolder } from '../../framework/report/store/node-output-folder.ts';

/**
 * Checks that a report can be written. Call it before a sweep that may take long.
 * @throws FileError if it cannot be written
 */
export function prepareReport(file: string): void {
  switch (whatIs(file)) {
    case 'folder':
      throw new FileError(file, 'is a folder; give a file name');
    case 'file':
      return prepareFolder(dirname(file));
    case 'device':
  }
}

/**
 * Writes a report atomically, so that a failed write leaves the previous report intact.
 * @throws FileError
 */
export function writeReport(file: string, text: string): void {
  orFileError(file, () => {
    // A device such as /dev/stdout cannot be replaced by a rename, so write to it directly.
    if (whatIs(file) === 'device') return writeFileSync(file, text);
    makeFolder(dirname(file));
    const next = `${file}-${process.pid}`;
    try {
      writeFileSync(next, text);
      renameSync(next, file);
    } finally {
      rmSync(next, { force: true });
    }
  });
}

/** Returns the type of a path. A path that does not exist counts as a file. */
function whatIs(file: string): 'file' | 'folder' | 'device' {
  const there = orFileError(file, () => statSync(file, { throwIfNoEntry: false }));
  if (there === undefined || there.isFile()) return 'file';
  return there.isDirectory() ? 'folder' : 'device';
}
