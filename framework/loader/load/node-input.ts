import { isUtf8 } from 'node:buffer';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

const NEWLINE = 10;
/** Number of bytes to read at a time when searching for the end of a line. */
const STEP_BYTES = 64 * 1024;

/**
 * Returns the lines of a file that start between the byte offsets `from` and `to`. Adjacent ranges
 * return each line exactly once, and no character is split. Only the range and the rest of its last
 * line are read.
 * @throws Error if the file cannot be read or is not text
 */
export function readInput(file: string, from: number, to: number): string {
  const fd = openSync(file, 'r');
  try {
    const { size } = fstatSync(fd);
    // Search from `from - 1`, because a line that starts at `from` has its newline there.
    const start = from === 0 ? 0 : lineAfter(fd, from - 1, Math.min(to, size));
    if (start >= Math.min(to, size)) return '';
    const end = to >= size ? size : lineAfter(fd, to - 1, size);
    return decodeText(bytesOf(fd, start, end), start);
  } finally {
    closeSync(fd);
  }
}

/** Returns the offset after the first newline at or after `at`, or `end` if there is none. */
function lineAfter(fd: number, at: number, end: number): number {
  for (let from = at; from < end; from += STEP_BYTES) {
    const found = bytesOf(fd, from, Math.min(end, from + STEP_BYTES)).indexOf(NEWLINE);
    if (found !== -1) return from + found + 1;
  }
  return end;
}

/** Decodes UTF-8. `from` is the offset of the bytes in their file, for error messages. */
function decodeText(bytes: Buffer, from: number): string {
  const zero = bytes.indexOf(0);
  if (zero !== -1) throw new Error(`not a text file: it has a zero byte at offset ${from + zero}`);
  if (isUtf8(bytes)) return bytes.toString('utf8');
  for (let line = 0; ;) {
    const end = bytes.indexOf(NEWLINE, line) + 1;
    const isBad = end === 0 || !isUtf8(bytes.subarray(line, end));
    if (isBad) throw new Error(`the line at byte ${from + line} is not valid UTF-8`);
    line = end;
  }
}

function bytesOf(fd: number, from: number, to: number): Buffer {
  const bytes = Buffer.alloc(to - from);
  let read = 0;
  while (read < bytes.length) {
    const more = readSync(fd, bytes, read, bytes.length - read, from + read);
    if (more === 0) break;
    read += more;
  }
  return bytes.subarray(0, read);
}
