/**
 * Writes a set of files so that all of them appear, or the same command can be repeated. The files
 * are finished in a hidden folder. A new folder then appears with one rename. An existing folder
 * may be a link or a mount point, so the entries are moved into it one by one, and the next command
 * takes them back if a kill has interrupted that.
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { FileError } from '../../common/file-error.ts';
import { destinationOf, existingEntry } from '../../common/node-destination.ts';
import { makeFolder } from '../../common/node-make-folder.ts';
import { writeFile, writing, type Content } from '../../common/node-write-file.ts';
import { orFileError } from './node-file-errors.ts';
import { Lock } from './node-lock.ts';

const HIDDEN = '.faultlab-unfinished';
/** The file in the hidden folder that lists the stamp of each entry before the first is moved. */
const MOVES = 'moves.json';

/**
 * Lists the names in a folder, without what an unfinished {@link writeFolder} has left there.
 * A folder that does not exist has none.
 * @throws FileError if the folder cannot be read
 */
export function finishedEntries(folder: string): string[] {
  const path = existingEntry(folder);
  if (path === undefined) return [];
  const list = (): string[] => {
    const unfinished = new Set([HIDDEN, ...movedEntries(path)]);
    return fs.readdirSync(path).filter((name) => !unfinished.has(name));
  };
  return orFileError(folder, list, 'read');
}

/**
 * Adds files to a folder, which need not exist.
 * @param files the content of each file, by its path in the folder
 * @throws FileError if a file exists or cannot be written
 */
export function writeFolder(folder: string, files: Iterable<readonly [string, Content]>): void {
  writing(folder, () => {
    const { path } = destinationOf(folder) as { readonly path: string };
    const exists = fs.existsSync(path);
    const hash = createHash('sha256').update(basename(path)).digest('hex').slice(0, 12);
    const hidden = exists ? join(path, HIDDEN) : join(dirname(path), `${HIDDEN}-${hash}`);
    const staged = join(hidden, 'files');
    const takeBack = (): void => {
      for (const name of movedEntries(path)) remove(join(path, name));
    };
    let lock: Lock | undefined;
    makeFolder(hidden);
    try {
      naming(folder, () => (lock = Lock.take(staged)));
      takeBack();
      remove(staged);
      makeFolder(staged);
      for (const [name, content] of files)
        naming(join(folder, name), () => writeFile(join(staged, name), content, { isNew: true }));
      if (exists) moveEntries(folder, staged, path);
      else fs.renameSync(staged, path);
      remove(join(hidden, MOVES));
    } finally {
      if (!Lock.isTaken(staged)) {
        takeBack();
        lock?.release();
        remove(hidden);
      }
    }
  });
}

function moveEntries(folder: string, staged: string, path: string): void {
  const names = fs.readdirSync(staged);
  const taken = names.find((name) => fs.existsSync(join(path, name)));
  if (taken !== undefined)
    throw new FileError(join(folder, taken), 'already exists; choose a new or empty folder');
  const stamps = names.map((name) => [name, stampOf(join(staged, name))]);
  naming(folder, () => writeFile(join(path, HIDDEN, MOVES), JSON.stringify(stamps)));
  for (const name of names) fs.renameSync(join(staged, name), join(path, name));
}

/** Lists the entries that an unfinished move has put into a folder, unless they have changed. */
function movedEntries(path: string): string[] {
  const file = join(path, HIDDEN, MOVES);
  if (!fs.existsSync(file)) return [];
  const stamps = new Map(JSON.parse(fs.readFileSync(file, 'utf8')) as [string, string][]);
  return fs
    .readdirSync(path)
    .filter((name) => stamps.has(name) && stamps.get(name) === stampOf(join(path, name)));
}

/** Returns a string that a rename keeps, but that any edit of a file or folder changes. */
function stampOf(path: string): string {
  const stats = fs.lstatSync(path);
  if (!stats.isDirectory()) return `${stats.size} ${stats.mtimeMs}`;
  const names = fs.readdirSync(path).toSorted();
  return names.map((name) => `${name}(${stampOf(join(path, name))})`).join();
}

function remove(path: string): void {
  fs.rmSync(path, { recursive: true, force: true });
}

/** Reports a failed write under the name that the user knows, instead of the hidden one. */
function naming(name: string, work: () => unknown): void {
  writing(name, () => {
    try {
      work();
    } catch (error) {
      throw error instanceof FileError ? (error.cause ?? error) : error;
    }
  });
}
