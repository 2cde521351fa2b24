import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import picomatch from 'picomatch';
import { FileError } from '../../framework/common/file-error.ts';
import { unreadable } from '../../framework/common/node-read-text.ts';
import { inputSize } from '../../framework/loader/load/node-input.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { checkReads } from '../../framework/common/node-outputs.ts';

/** An input file of a MapReduce job. */
export interface InputFile {
  readonly file: string;
  readonly bytes: number;
}

/** The characters that make a name a glob pattern. */
const SPECIAL = /[*?[{]/;

/**
 * Expands the values of `--input` to a sorted list of text files. Patterns may use `*`, `?`,
 * `[ab]`, `{a,b}` and `**`. Links to files are followed, but links to folders are not. A file
 * with several names is listed once, under the first of them.
 * @throws UsageError if a pattern matches nothing
 * @throws FileError if a file or folder cannot be read, or a file is not text
 */
export function inputFiles(patterns: readonly string[]): InputFile[] {
  const byRealPath = new Map<string, InputFile>();
  for (const file of filesLike(patterns, '--input').flatMap(filesAt).toSorted()) {
    const bytes = textBytes(file);
    const realPath = orFileError(file, () => realpathSync.native(file));
    byRealPath.getOrInsert(realPath, { file, bytes });
  }
  checkReads([...byRealPath.keys()]);
  return [...byRealPath.values()];
}

/** Returns a file itself, or the files below a folder without hidden ones such as `.DS_Store`. */
function filesAt(path: string): string[] {
  if (!orFileError(path, () => statSync(path)).isDirectory()) return [path];
  const isHidden = (name: string): boolean => basename(name).startsWith('.');
  const files = filesBelow(path, Infinity, isHidden).filter((file) => !isHidden(file));
  if (files.length === 0) throw new UsageError(`--input: the folder ${path} has no files`);
  return files;
}

/**
 * Expands patterns to a sorted list of distinct paths. An existing path or a plain name is kept.
 * @param option the option's name, for error messages
 * @throws UsageError if a pattern matches nothing
 * @throws FileError if a folder cannot be read
 */
export function filesLike(
  patterns: readonly string[],
  option: string,
  isWhole: IsWhole = () => false,
): string[] {
  return [...new Set(patterns.flatMap((pattern) => matches(pattern, option, isWhole)))].toSorted();
}

/**
 * Returns true if a folder is itself a match, so that the files in it are not searched. `isLast` is
 * true if the folder corresponds to the last segment of the glob pattern.
 */
type IsWhole = (folder: string, isLast: boolean) => boolean;

function matches(pattern: string, option: string, isWhole: IsWhole): string[] {
  if (pattern === '') throw new UsageError(`${option}: the file name is empty`);
  if (!SPECIAL.test(pattern) || existsSync(pattern)) return [pattern];
  // The names of the files are normalized, so `a/../b/*` would otherwise match none of them.
  const normal = posix.normalize(pattern);
  const parts = normal.split('/');
  const special = parts.findIndex((part) => SPECIAL.test(part));
  const fixed = parts.slice(0, special).join('/');
  const start = normal.startsWith('/') && fixed === '' ? '/' : fixed;
  const isMeant = picomatch(normal, { dot: true, noextglob: true });
  const depth = normal.includes('**') ? Infinity : parts.length - special;
  const found = filesBelow(start, depth, isWhole).filter((file) => isMeant(file));
  if (found.length === 0) throw new UsageError(`${option}: no file matches "${pattern}"`);
  return found;
}

function filesBelow(folder: string, depth: number, isWhole: IsWhole): string[] {
  const here = folder === '' ? '.' : folder;
  const there = orFileError(here, () => statSync(here, { throwIfNoEntry: false }));
  if (there?.isDirectory() !== true) return [];
  return orFileError(here, () => readdirSync(here, { withFileTypes: true })).flatMap((entry) => {
    const name = folder === '' ? entry.name : join(folder, entry.name);
    if (entry.isDirectory() && isWhole(name, depth === 1)) return [name];
    if (entry.isDirectory()) return depth > 1 ? filesBelow(name, depth - 1, isWhole) : [];
    const isLinked = entry.isSymbolicLink() && existsSync(name) && statSync(name).isFile();
    return isLinked || entry.isFile() ? [name] : [];
  });
}

/**
 * Returns the size of a text file in bytes.
 * @throws FileError if it is not text
 */
function textBytes(file: string): number {
  const stat = orFileError(file, () => statSync(file));
  if (!stat.isFile()) throw new FileError(file, 'is not a regular file');
  return orFileError(file, () => inputSize(file));
}

function orFileError<T>(file: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw unreadable(file, error);
  }
}
