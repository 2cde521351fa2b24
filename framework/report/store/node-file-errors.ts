import { FileError } from '../../common/file-error.ts';
import { visible } from '../fold.ts';

/**
 * Runs a file operation, and converts a file system error to a FileError that names the file. Other
 * errors are rethrown unchanged.
 */
export function orFileError<T>(
  file: string,
  work: (file: string) => T,
  doing: 'read' | 'written' = 'written',
): T {
  try {
    return work(file);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    const isMissing = code === 'ENOENT' && doing === 'read';
    throw new FileError(file, `cannot be ${doing}: ${isMissing ? 'no such file' : message}`, {
      cause: error,
    });
  }
}

/** The errors that {@link trySaving} has already reported, by code and working directory. */
const reported = new Set<string>();

/**
 * Saves files that a verdict does not depend on. If the file system rejects them, it prints a
 * warning, once per kind of error, and returns false.
 */
export function trySaving(path: string, save: () => void): boolean {
  try {
    orFileError(path, save);
    return true;
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    const code = (error.cause as NodeJS.ErrnoException | undefined)?.code;
    // Node's own codes, such as ERR_INVALID_ARG_TYPE, indicate a bug.
    if (code === undefined || /^ERR_(?!FS_)/.test(code)) throw error;
    const key = `${code} ${process.cwd()}`;
    if (!reported.has(key)) {
      process.stderr.write(`warning: ${visible(error.message)}. Continuing without saving.\n`);
    }
    reported.add(key);
    return false;
  }
}
