import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { FileError } from '../../../harness/files/file-error.ts';
import { orFileError } from '../../../report/store/node-file-errors.ts';
import { StoredSweep } from '../../../report/store/node-sweep-file.ts';

/**
 * Opens the given sweep files, and the sweep files in the given folders in name order.
 * @throws FileError if a folder contains none
 */
export function storedSweeps(paths: readonly string[]): StoredSweep[] {
  return paths.flatMap(filesIn).map((path) => StoredSweep.open(path));
}

function filesIn(path: string): string[] {
  const isFolder = orFileError(path, () => statSync(path).isDirectory(), 'read');
  if (!isFolder) return [path];
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => /(^|[/\\])sweep(-\d+-of-\d+)?(\.\d)?\.jsonl$/.test(name))
    .toSorted();
  if (names.length > 0) return names.map((name) => join(path, name));
  throw new FileError(path, 'this folder contains no saved sweep');
}
