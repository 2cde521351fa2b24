import { HistoryError } from '../history/history-error.ts';

/** A non-blank line with its one-based number. */
export interface NumberedLine {
  readonly number: number;
  readonly text: string;
  /** True if the line ends with a newline. If the last line does not, the file may be truncated. */
  readonly isEnded: boolean;
}

/** A file's content, either whole or as chunks of complete lines, so that it can be streamed. */
export type Lines = string | Iterable<string>;

/** Maximum number of lines. More would not fit in Node's default heap. */
const MAX_LINES = 2_000_000;

/**
 * Yields the non-blank lines. Accepts both LF and CRLF, and a byte order mark.
 * @throws HistoryError if there are more than two million lines
 */
export function* numberedLines(text: Lines): Generator<NumberedLine, void> {
  let count = 0;
  let number = 1;
  for (const piece of typeof text === 'string' ? [text] : text) {
    for (let start = number === 1 && hasMark(piece) ? 1 : 0; start < piece.length; number++) {
      const found = piece.indexOf('\n', start);
      const end = found === -1 ? piece.length : found;
      const line = piece.slice(start, end).trim();
      if (line !== '') {
        if (++count > MAX_LINES) {
          const problem = `more than ${MAX_LINES} lines; split the history into files by key`;
          throw new HistoryError(problem, { line: number });
        }
        yield { number, text: line, isEnded: found !== -1 };
      }
      start = end + 1;
    }
  }
}

function hasMark(text: string): boolean {
  return text.startsWith('\uFEFF');
}
