/**
 * Handles the file calls of a process that has no file system, which is any process outside lab 1.
 * Such a process may still write log files; the output goes to the trace. Reading fails.
 */
import { FileError, OPEN_FLAGS, type FileCall } from './file-call.ts';

/** The descriptor whose writes go to the trace. Ordinary files in lab 1 get far lower numbers. */
export const LOG_FD: number = 2 ** 30;

/** The start of the line that is printed when a process tries to read a file. */
export const READ_ATTEMPT = 'tried to read ';

/** Explains why a file call has failed. */
export const NO_FILES = 'Faultlab simulates files only in lab 1';

/** Calls that programs make to set up and rotate their logs. They succeed and do nothing. */
const IGNORED_CALLS = ['close', 'mkdir', 'fsync', 'unlink', 'rename', 'truncate', 'ftruncate'];

/** Handles a file call outside lab 1. Opening a file for writing succeeds, and reading fails. */
export function callWithoutFileSystem(
  { name, args, done }: FileCall,
  print: (line: string) => void,
): void {
  if (IGNORED_CALLS.includes(name)) return done(null);
  if (name === 'open') {
    const isForWriting = (Number(args[1]) & (OPEN_FLAGS.O_WRONLY | OPEN_FLAGS.O_RDWR)) !== 0;
    if (isForWriting) return done(null, LOG_FD);
    print(`${READ_ATTEMPT}${String(args[0])}, but ${NO_FILES}`);
  }
  // Fail `stat` with "no such file" instead of "not implemented", because programs check whether
  // their log folder exists before they create it.
  done(new FileError(name === 'stat' || name === 'lstat' ? 'ENOENT' : 'ENOSYS'));
}
