import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { makeFolder } from '../../../framework/report/store/node-make-folder.ts';
import { FileError } from '../../../framework/harness/files/file-error.ts';
import { UsageError } from '../../../framework/harness/judge/usage-error.ts';

/**
 * Checks that the output folder can be written. Call it before a run that may take long.
 * @throws UsageError unless the folder is empty or does not exist
 * @throws FileError if it cannot be created
 */
export function checkOutFolder(folder: string): void {
  // An empty path would resolve to the working directory.
  if (folder === '') throw new UsageError('--out: the folder name is empty');
  const target = resolve(folder);
  let there = target;
  while (!existsSync(there)) there = dirname(there);
  if (!statSync(there).isDirectory()) throw new UsageError(`--out: ${there} is not a folder`);
  if (there === target && orFileError(folder, () => readdirSync(target)).length > 0) {
    throw new UsageError(`--out: ${folder} is not empty; choose a new or empty folder`);
  }
  // The output is renamed into place, so the parent folder must be writable.
  const parent = there === target ? dirname(target) : there;
  orFileError(folder, () => accessSync(parent, constants.W_OK));
}

/**
 * Writes all files atomically, by renaming a temporary folder.
 * @throws FileError if they cannot be written
 */
export function writeOutFolder(
  folder: string,
  files: readonly (readonly [string, string])[],
): void {
  checkOutFolder(folder);
  const target = resolve(folder);
  const unfinished = `${target}.unfinished-${process.pid}`;
  orFileError(folder, () => {
    makeFolder(dirname(target));
    mkdirSync(unfinished);
    try {
      for (const [name, content] of files) writeFileSync(join(unfinished, name), content);
      // `rmdirSync` fails if another process has put a file there, so nothing is lost.
      if (existsSync(target)) rmdirSync(target);
      renameSync(unfinished, target);
    } finally {
      rmSync(unfinished, { recursive: true, force: true });
    }
  });
}

function orFileError<T>(folder: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new FileError(folder, `cannot be written: ${(error as Error).message}`);
  }
}
