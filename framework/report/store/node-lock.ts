import { readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { clearInterval, setInterval } from 'node:timers';
import { FileError } from '../../common/file-error.ts';
import { orFileError } from './node-file-errors.ts';

/** The time between two updates of a lock file's modification time, in ms. */
const REFRESH_MS = 5000;

/** A lock expires if its file is older than this, in ms. */
const EXPIRY_MS = 30_000;

/**
 * Prevents two processes from writing a file at once. A lock file next to it names the owner, which
 * keeps that file fresh. The lock is free once it has expired, or its owner is known to be dead.
 */
export class Lock {
  private readonly path: string;
  private readonly timer: NodeJS.Timeout;
  private refreshedMs = Date.now();

  private constructor(path: string) {
    this.path = path;
    this.timer = setInterval(() => this.refresh(), REFRESH_MS).unref();
  }

  /** Returns true if another process holds the lock on the file. */
  static isTaken(file: string): boolean {
    return isOther(ownerIn(`${file}.lock`), `${file}.lock`);
  }

  /**
   * Acquires the lock on a file.
   * @throws FileError if another process holds it
   */
  static take(file: string): Lock {
    const path = `${file}.lock`;
    while (!isWritten(path, OWN)) {
      const owner = ownerIn(path);
      if (isOther(owner, path)) {
        const [pid, host] = owner.split(' ');
        const who = `process ${pid} on ${host}`;
        throw new FileError(
          file,
          `is being written by ${who}. Wait for it to finish. If that process is gone, its lock ` +
            `expires within ${EXPIRY_MS / 1000} s.`,
        );
      }
      clear(path, owner);
    }
    return new Lock(path);
  }

  /** Returns false if this process has stood still for so long that another has taken the lock. */
  isHeld(): boolean {
    return Date.now() - this.refreshedMs < REFRESH_MS || this.refresh();
  }

  release(): void {
    clearInterval(this.timer);
    if (ownerIn(this.path) === OWN) rmSync(this.path, { force: true });
  }

  private refresh(): boolean {
    if (ownerIn(this.path) !== OWN) return false;
    const now = new Date();
    this.refreshedMs = now.getTime();
    try {
      utimesSync(this.path, now, now);
    } catch {
      // The next write of the locked file reports a file system that has failed.
    }
    return true;
  }
}

const OWN = `${process.pid} ${hostname()}`;

function isOther(owner: string | undefined, path: string): owner is string {
  if (owner === undefined || owner === OWN || !mayLive(owner)) return false;
  const { mtimeMs = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
  return Date.now() - mtimeMs < EXPIRY_MS;
}

/** Creates the lock file. Returns false if it already exists. */
function isWritten(path: string, own: string): boolean {
  return orFileError(path, () => {
    try {
      writeFileSync(path, own, { flag: 'wx' });
      return true;
    } catch (error) {
      if (isError(error, 'EEXIST')) return false;
      throw error;
    }
  });
}

/** Removes a stale lock file, but not a new one that has replaced it in the meantime. */
function clear(path: string, left: string | undefined): void {
  const aside = `${path}-${process.pid}`;
  orFileError(path, () => {
    try {
      renameSync(path, aside);
    } catch (error) {
      // Another process has already removed it.
      if (isError(error, 'ENOENT')) return;
      throw error;
    }
    if (ownerIn(aside) === left) rmSync(aside, { force: true });
    else renameSync(aside, path);
  });
}

function isError(error: unknown, code: string): boolean {
  return (error as NodeJS.ErrnoException).code === code;
}

function ownerIn(path: string): string | undefined {
  try {
    const text = readFileSync(path, 'utf8');
    return /^\d+ \S+$/.test(text) ? text : undefined;
  } catch {
    return undefined;
  }
}

/** Returns true if the owner may still be running. A process on another host cannot be checked. */
function mayLive(owner: string): boolean {
  const [pid, host] = owner.split(' ');
  if (host !== hostname()) return true;
  try {
    process.kill(Number(pid), 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
