import { createHash, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { UserCodeError } from '../../harness/user-code/user-code-error.ts';

/**
 * Cached programs that are unused for this many days are deleted, because every edit of a solution
 * adds a program of about 5 MB.
 */
const MAX_UNUSED_DAYS = 14;
const DAY_MS = 86_400_000;

/**
 * Returns the folder for compiled programs: the user's cache folder, or a temporary folder if the
 * cache folder cannot be written.
 */
export function cacheFolder(): string {
  const { XDG_CACHE_HOME = '', LOCALAPPDATA = '' } = process.env;
  const inHome = process.platform === 'darwin' ? ['Library', 'Caches'] : ['.cache'];
  // The XDG specification says to ignore an empty or relative path.
  const configured = [XDG_CACHE_HOME, LOCALAPPDATA].find((folder) => path.isAbsolute(folder));
  const folder = path.join(configured ?? path.join(os.homedir(), ...inHome), 'faultlab', 'go');
  const isUsable = path.isAbsolute(folder) && isWritableFolder(folder);
  return isUsable ? folder : path.join(fallbackCacheFolder(), 'go');
}

/**
 * Returns a private folder below the system's temporary folder, for users whose home folder is
 * read-only.
 * @throws UserCodeError if that folder cannot be written either, or belongs to another user
 */
export function fallbackCacheFolder(): string {
  const uid = process.getuid?.();
  const folder = path.join(fs.realpathSync(os.tmpdir()), `faultlab-cache-${uid ?? 'user'}`);
  // Programs from this folder are executed, so another user must not be able to plant one.
  if (isWritableFolder(folder) && (uid === undefined || fs.lstatSync(folder).uid === uid)) {
    return folder;
  }
  throw new UserCodeError(
    `cannot write to the cache folder or to ${folder}. Set XDG_CACHE_HOME to a writable folder.`,
  );
}

/** Creates the folder if it does not exist, and returns true if files can be written to it. */
export function isWritableFolder(folder: string): boolean {
  try {
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    fs.accessSync(folder, fs.constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Marks a cached program as used, so that {@link deleteUnused} leaves it for two more weeks. */
export function keep(folder: string, now: Date = new Date()): void {
  try {
    fs.utimesSync(folder, now, now);
  } catch {
    // Ignore the error. In a shared cache the program may belong to another user, so its timestamp
    // cannot be updated, but the program can still be used.
  }
}

/** Deletes the cached programs that have not been used for two weeks. */
export function deleteUnused(cache: string = cacheFolder(), now: Date = new Date()): void {
  if (!fs.existsSync(cache)) return;
  for (const name of fs.readdirSync(cache)) {
    const folder = path.join(cache, name);
    // Another process may have deleted the program since the folder was listed.
    const usedAt = fs.statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (now.getTime() - usedAt > MAX_UNUSED_DAYS * DAY_MS) {
      fs.rmSync(folder, { recursive: true, force: true });
    }
  }
}

/** Returns a name for the cache entry that is made from these inputs. */
export function hashOf(inputs: Iterable<string>): string {
  const hash = createHash('sha256');
  for (const input of inputs) hash.update(input).update('\0');
  return hash.digest('hex').slice(0, 24);
}

/**
 * Returns a folder of the cache, and creates it first if it does not exist.
 * @param name the folder's path within the cache
 * @param fill writes the files into an empty folder. If it returns false, nothing is cached and the
 * result is undefined
 */
export async function cachedFolder(
  name: string,
  fill: (folder: string) => Promise<boolean>,
): Promise<string | undefined> {
  const folder = path.join(cacheFolder(), name);
  if (!fs.existsSync(folder)) {
    deleteUnused();
    // Another process may fill the same folder, so each uses a private one and renames it.
    const unfinished = path.join(cacheFolder(), `unfinished-${randomUUID()}`);
    fs.mkdirSync(unfinished);
    try {
      if (!(await fill(unfinished))) return undefined;
      fs.mkdirSync(path.dirname(folder), { recursive: true });
      fs.renameSync(unfinished, folder);
    } catch (error) {
      if (!fs.existsSync(folder)) throw error;
    } finally {
      fs.rmSync(unfinished, { recursive: true, force: true });
    }
  }
  keep(folder);
  return folder;
}
