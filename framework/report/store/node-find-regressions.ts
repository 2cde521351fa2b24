// A clone's `npm test` compiles this file each time, so it imports as little as possible.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { FileError } from '../../common/file-error.ts';

/**
 * Returns the JSON files in a folder and its subfolders, in order. A file is returned by itself.
 * @throws FileError if the path does not exist
 */
export function regressionFiles(path: string): string[] {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) throw new FileError(path, 'no such file or folder');
  if (!stat.isDirectory()) return [path];
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.json$/i.test(name))
    .toSorted()
    .map((name) => join(path, name));
}
