/** Tells a full disk apart from a fault in the user's code, which the disk can also make fail. */
import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { FileError } from '../../../framework/common/file-error.ts';

/** Matches the messages of Go and of Node.js for a full disk or an exhausted quota. */
const NO_SPACE =
  /no space left|dis[ck] quota exceeded|not enough space on the disk|EDQUOT|system error -122/i;

/** Returns the line of a message that reports a full disk, if there is one. */
export function noSpaceLine(message: string): string | undefined {
  return message.split('\n').find((line) => NO_SPACE.test(line));
}

/** Returns the error for a build or run that could not be completed in a folder. */
export function noSpaceError(folder: string, detail: string): FileError {
  return new FileError(
    folder,
    `the disk is full, so there is no verdict on your code (${detail.trim()}). Free some ` +
      'space, or move the temporary folder with TMPDIR, or the caches with XDG_CACHE_HOME and ' +
      'GOCACHE.',
  );
}

/** Rethrows an error, as a {@link noSpaceError} if its cause is a full disk. */
export function rethrowDiskError(folder: string, error: unknown): never {
  const isRaw = error instanceof Error && !(error instanceof FileError);
  const line = isRaw ? noSpaceLine(error.message) : undefined;
  throw line === undefined ? error : noSpaceError(folder, line);
}

/**
 * Throws the file system's error unless a folder has room for `bytes`. It writes a file, because
 * `statfs` ignores quotas. The content is random, because a file system may compress it.
 */
export function requireSpace(folder: string, bytes: number): void {
  const file = path.join(folder, 'space-probe');
  try {
    writeFileSync(file, randomBytes(bytes));
  } finally {
    rmSync(file, { force: true });
  }
}
