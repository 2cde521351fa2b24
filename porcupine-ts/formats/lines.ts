import { HistoryError } from '../history/history-error.ts';
import { MAX_LINE_LENGTH, MAX_LINES, tooManyError } from './limits.ts';

/** Matches the lone surrogate that stands for bytes that are not UTF-8. */
const UNDECODED = /\uDCFF/u;

/** A non-blank line with its one-based number. */
export interface NumberedLine {
  readonly number: number;
  readonly text: string;
  /** True if the line ends with a newline. If the last line does not, the file may be truncated. */
  readonly isEnded: boolean;
}

/** A file's content, either whole or as chunks of complete lines, so that it can be streamed. */
export type Lines = string | Iterable<string>;

/**
 * Yields the non-blank lines. Accepts LF, CRLF and CR, and a byte order mark.
 * @param isSkipped - returns true for a line that the caller ignores, which may have any encoding
 * @throws HistoryError if there are too many lines, or a line is too long or is not UTF-8
 */
export function* numberedLines(
  text: Lines,
  isSkipped?: (line: string) => boolean,
): Generator<NumberedLine, void> {
  let count = 0;
  let number = 1;
  for (const chunk of typeof text === 'string' ? [text] : text) {
    const piece = withLineFeeds(chunk);
    const mayBeUndecoded = piece.includes('\uDCFF');
    for (let start = number === 1 && hasMark(piece) ? 1 : 0; start < piece.length; number++) {
      const found = piece.indexOf('\n', start);
      const end = found === -1 ? piece.length : found;
      const line = piece.slice(start, end).trim();
      if (line !== '') {
        if (++count > MAX_LINES) throw tooManyError('lines', number);
        if (line.length > MAX_LINE_LENGTH) {
          const problem = `longer than the limit of ${MAX_LINE_LENGTH >> 20} MB`;
          throw new HistoryError(problem, { line: number });
        }
        if (mayBeUndecoded && UNDECODED.test(line) && isSkipped?.(line) !== true)
          throw new HistoryError('not UTF-8 text; save the file as UTF-8', { line: number });
        yield { number, text: line, isEnded: found !== -1 };
      }
      start = end + 1;
    }
  }
}

/**
 * Makes the checks of {@link numberedLines} before a text is parsed.
 * @throws HistoryError if there are too many lines, or a line is too long or is not UTF-8
 */
export function assertWithinLimits(text: Lines, isSkipped?: (line: string) => boolean): void {
  const lines = numberedLines(text, isSkipped);
  while (lines.next().done !== true);
}

/**
 * Converts a text whose lines end with CR alone. In a text that has LF between its lines, a CR is
 * left as it is, because it may be part of a value.
 */
export function withLineFeeds(text: string): string {
  const firstFeed = text.indexOf('\n');
  const hasFeeds = firstFeed !== -1 && firstFeed < text.length - 1;
  return hasFeeds ? text : text.replaceAll(/\r\n?/g, '\n');
}

function hasMark(text: string): boolean {
  return text.startsWith('\uFEFF');
}

/** Puts chunks that were already read back in front of the others. */
export function* startingWith(
  start: readonly string[],
  rest: Iterable<string>,
): Generator<string, void> {
  yield* start;
  yield* rest;
}
