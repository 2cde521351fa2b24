import {
  accessSync,
  closeSync,
  constants,
  lstatSync,
  openSync,
  renameSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { FileError } from '../../harness/files/file-error.ts';
import { orFileError } from './node-file-errors.ts';

/** Number of characters to buffer per write, so that a large export needs little memory. */
const PIECE = 1 << 16;

/**
 * Checks that an export can be written. Call it before a run that may take long.
 * @throws FileError if the folder is missing or not writable, or the path is not a regular file
 */
export function prepareExport(file: string): void {
  const there = lstatSync(file, { throwIfNoEntry: false });
  if (there?.isDirectory() === true) throw new FileError(file, 'is a folder; give a file name');
  // Reject devices, because the atomic rename would replace the device with a file.
  if (there !== undefined && !there.isFile())
    throw new FileError(file, 'is not a regular file; choose another path');
  orFileError(file, () => accessSync(dirname(file), constants.W_OK));
}

/**
 * Writes strings to a file atomically. Readers see the old content until the write is complete, and
 * a failed export leaves the old file intact.
 * @throws FileError if the file cannot be written
 */
export function writeExport(file: string, texts: Iterable<string>): void {
  prepareExport(file);
  const next = `${file}.${process.pid}.part`;
  orFileError(file, () => {
    const handle = openSync(next, 'w');
    try {
      try {
        writePieces(handle, texts);
      } finally {
        closeSync(handle);
      }
      renameSync(next, file);
    } finally {
      rmSync(next, { force: true });
    }
  });
}

/** Writes strings to an open file in large batches. */
export function writePieces(handle: number, texts: Iterable<string>): void {
  let piece = '';
  for (const text of texts) {
    piece += text;
    if (piece.length < PIECE) continue;
    writeAll(handle, piece);
    piece = '';
  }
  writeAll(handle, piece);
}

/** Repeats the write until it is complete, because a nearly full disk may accept only a part. */
function writeAll(handle: number, text: string): void {
  const bytes = Buffer.from(text);
  for (let done = 0; done < bytes.length;) done += writeSync(handle, bytes, done);
}
