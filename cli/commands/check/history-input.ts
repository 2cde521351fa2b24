import { assertWithinLimits, startingWith } from '../../../porcupine-ts/formats/lines.ts';
import { HistoryError } from '../../../porcupine-ts/history/history-error.ts';
import { TextPieces, textPieces } from '../../../framework/common/node-read-text.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { setIdle } from '../../terminal/progress.ts';

/** Returns the name of a history file for use in messages. */
export function nameOfInput(file: string): string {
  return file === '-' ? 'standard input' : file;
}

/**
 * An open history file. `start` is the beginning of its text, which is used to detect the format.
 * `lines` yields the whole text in chunks, and can be iterated only once.
 */
export interface HistoryInput {
  readonly start: string;
  readonly lines: IterableIterator<string>;
}

/**
 * Opens a file, or standard input for `-`.
 * @throws UsageError, FileError if it cannot be read, is too long or is not text
 */
export async function openHistory(file: string): Promise<HistoryInput> {
  const pieces = file === '-' ? [(await standardInput()).text(true)].values() : textPieces(file);
  const head = [pieces.next(), pieces.next()].flatMap((one) =>
    one.done === true ? [] : one.value,
  );
  const [start = ''] = head;
  try {
    // Counting lines is much faster than parsing them. Only a regular file has several chunks, so
    // no pipe is read twice. The parser checks the encoding of the lines that it uses.
    assertWithinLimits(head.length > 1 ? textPieces(file) : start, () => true);
  } catch (error) {
    throw error instanceof HistoryError ? new FileError(nameOfInput(file), error.message) : error;
  }
  return { start, lines: startingWith(head, pieces) };
}

/**
 * Reads standard input as a stream, because `readFileSync(0)` fails on a pipe with a slow writer.
 */
async function standardInput(): Promise<TextPieces> {
  const pieces = new TextPieces(nameOfInput('-'));
  try {
    setIdle(true);
    for await (const piece of process.stdin) pieces.add(piece as Buffer);
    setIdle(false);
    return pieces;
  } catch (error) {
    if (error instanceof FileError) throw error;
    throw new UsageError(`standard input cannot be read: ${(error as Error).message}`);
  }
}
