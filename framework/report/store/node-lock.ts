import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { FileError } from '../../common/file-error.ts';
import { orFileError } from './node-file-errors.ts';

/**
 * Prevents two processes from writing a file at once. A lock file next to it names the owner. A
 * lock left by a dead process is removed automatically.
 */
export class Lock {
  private readonly path: string;

  private constructor(path: string) {
    this.path = path;
  }

  /** Returns true if another process holds the lock on the file. */
  static isTaken(file: string): boolean {
    return isOther(ownerIn(`${file}.lock`));
  }

  /**
   * Acquires the lock on a file.
   * @throws FileError if another process holds it
   */
  static take(file: string): Lock {
    const path = `${file}.lock`;
    while (!isWritten(path, OWN)) {
      const owner = ownerIn(path);
      if (isOther(owner)) {
        const [pid, host] = owner.split(' ');
        const who = `process ${pid} on ${host}`;
        throw new FileError(
          file,
          `is being written by ${who}. Wait for it to finish, or remove ${path} if that ` +
            'process is gone.',
        );
      }
      clear(path, owner);
    }
    return new Lock(path);
  }

  release(): void {
    rmSync(this.path, { force: true });
  }
}

const OWN = `${process.pid} ${hostname()}`;

function isOther(owner: string | undefined): owner is string {
  return owner !== undefined && owner !== OWN && mayLive(owner);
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
