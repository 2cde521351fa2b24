import { FileError } from '../../harness/files/file-error.ts';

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
    throw new FileError(file, `cannot be ${doing}: ${isMissing ? 'no such file' : message}`);
  }
}
