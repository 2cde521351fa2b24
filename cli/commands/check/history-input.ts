import { startingWith } from '../../../porcupine-ts/formats/lines.ts';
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
 * @throws UsageError, FileError if it cannot be read or is not text; iterating `lines` may also
 *   throw
 */
export async function openHistory(file: string): Promise<HistoryInput> {
  const pieces = file === '-' ? [(await standardInput()).text(true)].values() : textPieces(file);
  const first = pieces.next();
  const start = first.done === true ? '' : first.value;
  return { start, lines: startingWith([start], pieces) };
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
