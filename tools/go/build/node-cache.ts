import { createHash, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { FileError } from '../../../framework/common/file-error.ts';
import { rethrowDiskError } from './node-disk-space.ts';

/**
 * Cached programs that are unused for this many days are deleted, because every edit of a solution
 * adds a program of about 5 MB.
 */
const MAX_UNUSED_DAYS = 14;
const DAY_MS = 86_400_000;

/** Above this total size, the programs that were used longest ago are deleted. */
const MAX_CACHE_BYTES = 2 ** 30;

/** A program that was used this recently is never deleted, because a command may be loading it. */
const IN_USE_MS = 600_000;

/** A cache with less free space cannot hold one more build. */
const MIN_FREE_BYTES = 2 ** 26;

/**
 * Returns the folder for compiled programs: the user's cache folder, or a temporary folder if the
 * cache folder is read-only or full.
 */
export function cacheFolder(): string {
  const { XDG_CACHE_HOME = '', LOCALAPPDATA = '' } = process.env;
  const inHome = process.platform === 'darwin' ? ['Library', 'Caches'] : ['.cache'];
  // The XDG specification says to ignore an empty or relative path.
  const configured = [XDG_CACHE_HOME, LOCALAPPDATA].find((folder) => path.isAbsolute(folder));
  const folder = path.join(configured ?? path.join(os.homedir(), ...inHome), 'faultlab', 'go');
  return isUsableCache(folder) ? folder : path.join(fallbackCacheFolder(), 'go');
}

/**
 * Returns a private folder below the system's temporary folder, for users whose home folder is
 * read-only.
 * @throws FileError if that folder cannot be written either, or belongs to another user
 */
export function fallbackCacheFolder(): string {
  const uid = process.getuid?.();
  const folder = path.join(fs.realpathSync(os.tmpdir()), `faultlab-cache-${uid ?? 'user'}`);
  // Programs from this folder are executed, so another user must not be able to plant one.
  if (isWritableFolder(folder) && (uid === undefined || fs.lstatSync(folder).uid === uid)) {
    return folder;
  }
  throw new FileError(
    folder,
    'cannot be written, nor can the cache folder. Set XDG_CACHE_HOME to a writable folder.',
  );
}

/** Returns false if a folder is read-only, or is nearly full while the temporary folder is not. */
export function isUsableCache(folder: string): boolean {
  if (!path.isAbsolute(folder) || !isWritableFolder(folder)) return false;
  return hasRoom(folder) || !hasRoom(os.tmpdir());
}

function hasRoom(folder: string): boolean {
  try {
    const { bavail, bsize } = fs.statfsSync(folder);
    return bavail * bsize >= MIN_FREE_BYTES;
  } catch {
    return false;
  }
}

/** Creates the folder if it does not exist, and returns true if files can be written to it. */
function isWritableFolder(folder: string): boolean {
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

/** Deletes the cached programs that have not been used for two weeks, or exceed the size limit. */
export function deleteUnused(
  cache: string = cacheFolder(),
  now: Date = new Date(),
  maxBytes: number = MAX_CACHE_BYTES,
): void {
  if (!fs.existsSync(cache)) return;
  // Another process may have deleted the program since the folder was listed.
  const unusedMsOf = (folder: string): number =>
    now.getTime() - (fs.statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? now.getTime());
  const entries = fs.readdirSync(cache).map((name) => {
    const folder = path.join(cache, name);
    return { folder, unusedMs: unusedMsOf(folder) };
  });
  let bytes = 0;
  for (const { folder } of entries.toSorted((a, b) => a.unusedMs - b.unusedMs)) {
    bytes += sizeOf(folder);
    // Measuring a full cache takes a while, in which another command may start to use the program.
    if (unusedMsOf(folder) > (bytes > maxBytes ? IN_USE_MS : MAX_UNUSED_DAYS * DAY_MS)) {
      fs.rmSync(folder, { recursive: true, force: true });
    }
  }
}

/** Returns the size of a file or folder in bytes, or 0 if another process is deleting it. */
function sizeOf(entry: string): number {
  try {
    const stats = fs.lstatSync(entry);
    if (!stats.isDirectory()) return stats.size;
    return fs.readdirSync(entry).reduce((sum, name) => sum + sizeOf(path.join(entry, name)), 0);
  } catch {
    return 0;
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
  const cache = cacheFolder();
  const folder = path.join(cache, name);
  // Mark the entry before looking for it, so that no other command deletes it in between.
  keep(path.dirname(folder));
  keep(folder);
  if (!fs.existsSync(folder)) {
    deleteUnused(cache);
    // Another process may fill the same folder, so each uses a private one and renames it.
    const unfinished = path.join(cache, `unfinished-${randomUUID()}`);
    fs.mkdirSync(unfinished);
    try {
      if (!(await fill(unfinished))) return undefined;
      fs.mkdirSync(path.dirname(folder), { recursive: true });
      fs.renameSync(unfinished, folder);
    } catch (error) {
      if (!fs.existsSync(folder)) rethrowDiskError(cache, error);
    } finally {
      fs.rmSync(unfinished, { recursive: true, force: true });
    }
  }
  return folder;
}
