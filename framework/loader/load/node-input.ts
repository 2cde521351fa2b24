import { isUtf8 } from 'node:buffer';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { needsWholeDecoding, readText, withUnixLines } from '../../common/node-read-text.ts';

const NEWLINE = 10;
/** Number of bytes to read at a time when searching for the end of a line. */
const STEP_BYTES = 64 * 1024;

/** Number of bytes at the start of a file that show whether it is text. */
const LOOK_BYTES = 8192;

/** The UTF-8 bytes of an input file, to which the offsets of a split refer. */
interface Source {
  readonly size: number;
  read(from: number, to: number): Buffer;
}

/**
 * Returns the size of an input file in UTF-8, in bytes.
 * @throws Error if the file cannot be read, or starts like a binary file
 */
export function inputSize(file: string): number {
  return withSource(file, (source) => {
    rejectZero(source.read(0, LOOK_BYTES), 0);
    return source.size;
  });
}

/**
 * Returns the lines of a file that start between the byte offsets `from` and `to`, decoded as
 * `readText` does. Adjacent ranges return each line exactly once, and no character is split. Of a
 * file in UTF-8, only the range and the rest of its last line are read.
 * @throws Error if the file cannot be read or is not text
 */
export function readInput(file: string, from: number, to: number): string {
  return withSource(file, (source) => {
    const { size } = source;
    // Search from `from - 1`, because a line that starts at `from` has its newline there.
    const start = from === 0 ? 0 : lineAfter(source, from - 1, Math.min(to, size));
    if (start >= Math.min(to, size)) return '';
    const end = to >= size ? size : lineAfter(source, to - 1, size);
    const text = decodeText(source.read(start, end), start);
    return withUnixLines(start === 0 ? text.replace(/^\uFEFF/, '') : text);
  });
}

/** The last file that had to be decoded whole. The splits of a file follow each other. */
let decoded: { readonly key: string; readonly bytes: Buffer } | undefined;

function withSource<T>(file: string, use: (source: Source) => T): T {
  const fd = openSync(file, 'r');
  try {
    const { size, mtimeMs } = fstatSync(fd);
    if (!needsWholeDecoding(bytesOf(fd, 0, 2)))
      return use({ size, read: (from, to) => bytesOf(fd, from, to) });
    const key = `${size} ${mtimeMs} ${file}`;
    if (decoded?.key !== key) decoded = { key, bytes: Buffer.from(readText(file)) };
    const { bytes } = decoded;
    return use({ size: bytes.length, read: (from, to) => bytes.subarray(from, to) });
  } finally {
    closeSync(fd);
  }
}

/** Returns the offset after the first newline at or after `at`, or `end` if there is none. */
function lineAfter(source: Source, at: number, end: number): number {
  for (let from = at; from < end; from += STEP_BYTES) {
    const found = source.read(from, Math.min(end, from + STEP_BYTES)).indexOf(NEWLINE);
    if (found !== -1) return from + found + 1;
  }
  return end;
}

function rejectZero(bytes: Buffer, from: number): void {
  const zero = bytes.indexOf(0);
  if (zero === -1) return;
  throw new Error(
    `not a text file: it has a zero byte at offset ${from + zero}. ` +
      'If it is UTF-16 text, save it as UTF-8',
  );
}

/** Decodes UTF-8. `from` is the offset of the bytes in their file, for error messages. */
function decodeText(bytes: Buffer, from: number): string {
  rejectZero(bytes, from);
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
