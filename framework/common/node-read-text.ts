import { isAscii, isUtf8 } from 'node:buffer';
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { decodeText, hasUtf16Mark } from '../nodejs/load/decode-text.ts';
import { decodeLines } from './decode-lines.ts';
import { FileError } from './file-error.ts';
import { checkReads } from './node-outputs.ts';

export { hasUtf16Mark };

/** The maximum length of a string in Node, in bytes of ASCII. */
const MAX_BYTES = 0x1fffffe8;
/** Longer lines are rejected, because parsing one takes several times its size in memory. */
const MAX_LINE_BYTES = 32 << 20;
/** Number of bytes to read at a time. */
const PIECE_BYTES = 1 << 20;
const LINE_FEED = 10;

/**
 * Reads a text file in UTF-8 or in UTF-16 with a byte order mark, optionally gzipped. Removes any
 * mark and converts Windows line endings.
 * @throws FileError if the file cannot be read, is too large, or is not text
 */
export function readText(file: string): string {
  return piecesOf(file).text();
}

/**
 * Like {@link readText}, but yields chunks of whole lines so that a large file is never in memory
 * at once. Compressed files, UTF-16 files and pipes are yielded as one chunk. Bytes that are not
 * UTF-8 are marked as by {@link decodeLines}, and the caller must reject them.
 * @throws FileError
 */
export function* textPieces(file: string): Generator<string, void> {
  checkReads([file]);
  const { size = 0 } = statSync(file, { throwIfNoEntry: false }) ?? {};
  if (size <= PIECE_BYTES || size > MAX_BYTES) return yield piecesOf(file).text(true);
  let isCut = false;
  let opened: number | undefined;
  try {
    opened = openSync(file, 'r');
    for (const lines of wholeLines(opened)) {
      if (lines === undefined || lines.includes(0) || (!isCut && needsWholeDecoding(lines))) {
        // The file is gzipped, in UTF-16 or binary, so it is decoded or rejected as a whole.
        const text = piecesOf(file).text(true);
        if (isCut) throw new FileError(file, 'changed while it was being read; try again');
        return yield text;
      }
      isCut = true;
      // For ASCII, latin1 gives the same string in a quarter of the time.
      yield plainText(isAscii(lines) ? lines.toString('latin1') : decodeLines(lines));
    }
  } catch (error) {
    throw unreadable(file, error);
  } finally {
    if (opened !== undefined) closeSync(opened);
  }
}

/**
 * Yields a file's bytes in chunks that end at line ends. Yields undefined if a line is too long.
 */
function* wholeLines(opened: number): Generator<Buffer | undefined, void> {
  let bytes = Buffer.allocUnsafe(PIECE_BYTES);
  for (let kept = 0; ;) {
    const count = readSync(opened, bytes, kept, bytes.length - kept, null);
    const filled = bytes.subarray(0, kept + count);
    const end = count === 0 ? filled.length : filled.lastIndexOf(LINE_FEED) + 1;
    if (end > 0) yield filled.subarray(0, end);
    if (count === 0) return;
    // Move the incomplete last line to the front of the buffer.
    kept = filled.copy(bytes, 0, end);
    if (kept > MAX_LINE_BYTES) return yield undefined;
    if (kept === bytes.length) bytes = Buffer.concat([bytes], 2 * kept);
  }
}

/** Removes a byte order mark and converts Windows line endings. */
function plainText(text: string): string {
  return withUnixLines(text.startsWith('\uFEFF') ? text.slice(1) : text);
}

/** Converts Windows line endings. */
export function withUnixLines(text: string): string {
  if (!text.includes('\r')) return text;
  // The result of `replaceAll` takes over 30 bytes per line, so split and join small pieces.
  const pieces: string[] = [];
  for (let from = 0, to = 0; from < text.length; from = to) {
    to = text.indexOf('\n', from + PIECE_BYTES) + 1 || text.length;
    pieces.push(text.slice(from, to).split('\r\n').join('\n'));
  }
  return pieces.join('');
}

/** Collects chunks of input, and rejects it as soon as it becomes too large. */
export class TextPieces {
  private readonly name: string;
  private readonly pieces: Buffer[] = [];
  private bytes = 0;
  /** Length of the incomplete last line so far. */
  private lineBytes = 0;

  /** @param name the input's name for error messages */
  constructor(name: string) {
    this.name = name;
  }

  /** @throws FileError if the input or its current line is now too large */
  add(piece: Buffer): void {
    this.pieces.push(piece);
    this.bytes += piece.length;
    if (this.bytes > MAX_BYTES) throw new FileError(this.name, tooLarge(''));
    const lineEnd = piece.lastIndexOf(LINE_FEED);
    if (lineEnd !== -1) this.lineBytes = 0;
    this.lineBytes += piece.length - lineEnd - 1;
    if (this.lineBytes <= MAX_LINE_BYTES) return;
    const line = this.pieces.reduce((count, each) => count + lineEndsIn(each), 1);
    throw new FileError(
      this.name,
      `line ${line} is longer than the limit of ${MAX_LINE_BYTES >> 20} MB`,
    );
  }

  /**
   * Decodes the collected chunks as {@link readText} does.
   * @param isLoose true to mark bytes that are not UTF-8, as {@link textPieces} does
   * @throws FileError
   */
  text(isLoose: boolean = false): string {
    const bytes = Buffer.concat(this.pieces);
    // Free the chunks before decoding. Otherwise the input would be in memory three times: as
    // chunks, as `bytes` and as the decoded string.
    this.pieces.length = 0;
    return checkedText(bytes, this.name, isLoose);
  }
}

function lineEndsIn(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf(LINE_FEED); at !== -1; at = bytes.indexOf(LINE_FEED, at + 1)) count++;
  return count;
}

function checkedText(bytes: Buffer, name: string, isLoose: boolean): string {
  const text = decoded(unpacked(bytes, name), name, isLoose);
  const zero = text.indexOf('\0');
  if (zero !== -1) {
    const line = text.slice(0, zero).split('\n').length;
    throw new FileError(
      name,
      `line ${line}: contains a zero byte; is this a binary file? ` +
        'If it is UTF-16 text, save it as UTF-8',
    );
  }
  return plainText(text);
}

function piecesOf(file: string): TextPieces {
  checkReads([file]);
  const pieces = new TextPieces(file);
  let opened: number | undefined;
  try {
    opened = openSync(file, 'r');
    if (fstatSync(opened).size > MAX_BYTES) throw new FileError(file, tooLarge(''));
    const piece = Buffer.allocUnsafe(PIECE_BYTES);
    for (;;) {
      const count = readSync(opened, piece);
      if (count === 0) return pieces;
      // A pipe may return one line per read, so only the bytes that were read are stored.
      pieces.add(Buffer.from(piece.subarray(0, count)));
    }
  } catch (error) {
    throw unreadable(file, error);
  } finally {
    if (opened !== undefined) closeSync(opened);
  }
}

/** Converts a file system error into a FileError that says that the file cannot be read. */
export function unreadable(file: string, error: unknown): FileError {
  if (error instanceof FileError) return error;
  const { code, message } = error as NodeJS.ErrnoException;
  return new FileError(file, `cannot be read: ${code === 'ENOENT' ? 'no such file' : message}`);
}

/** Returns true if a file that starts with these bytes can only be decoded from its start. */
export function needsWholeDecoding(start: Buffer): boolean {
  return isGzip(start) || hasUtf16Mark(start);
}

function isGzip(bytes: Buffer): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

function unpacked(bytes: Buffer, name: string): Buffer {
  if (!isGzip(bytes)) return bytes;
  try {
    const text = gunzipSync(bytes, { maxOutputLength: MAX_BYTES });
    const pieces = new TextPieces(name);
    for (let at = 0; at < text.length; at += PIECE_BYTES) {
      pieces.add(text.subarray(at, at + PIECE_BYTES));
    }
    return text;
  } catch (error) {
    if (error instanceof FileError) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    const isLarge = code === 'ERR_BUFFER_TOO_LARGE';
    throw new FileError(name, isLarge ? tooLarge(' when unpacked') : `damaged gzip: ${message}`);
  }
}

function tooLarge(when: string): string {
  return `too large: more than ${MAX_BYTES} bytes${when}`;
}

function decoded(bytes: Buffer, name: string, isLoose: boolean): string {
  if (isLoose && !hasUtf16Mark(bytes)) return decodeLines(bytes);
  try {
    return decodeText(bytes, 'data');
  } catch {
    if (hasUtf16Mark(bytes))
      throw new FileError(name, 'invalid UTF-16 text; is the file truncated?');
    throw new FileError(
      name,
      `line ${firstBadLine(bytes)}: not UTF-8 text; save the file as UTF-8`,
    );
  }
}

/** Returns the 1-based number of the first line that is not valid UTF-8. */
function firstBadLine(bytes: Buffer): number {
  let [number, start] = [1, 0];
  for (;;) {
    const end = bytes.indexOf(LINE_FEED, start);
    if (end === -1 || !isUtf8(bytes.subarray(start, end))) return number;
    start = end + 1;
    number++;
  }
}
