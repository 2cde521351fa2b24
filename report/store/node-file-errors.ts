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
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    throw new FileError(file, `cannot be ${doing}: ${(error as Error).message}`);
  }
}
