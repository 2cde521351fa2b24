/** Reads a history file in the same way for the command `check` and for its page. */
import type { AnnotatedHistory, AnyModel, HistoryFormat } from '../../../porcupine-ts/index.ts';
import { parseAnnotatedJsonl } from '../../../porcupine-ts/formats/jsonl.ts';
import { type Lines, startingWith } from '../../../porcupine-ts/formats/lines.ts';
import { parseAnnotatedHistory } from '../../../porcupine-ts/formats/parse-history.ts';
import { plainStoreOf } from '../../../porcupine-ts/formats/plain-store.ts';
import {
  type OpenedFile,
  readRecorded,
} from '../../../porcupine-ts/formats/recorded/recorded-file.ts';
import { mayBePlainStore } from './model-of-format.ts';

type History = AnnotatedHistory<unknown, unknown>;

/** How to read a file. */
export interface FileReading {
  readonly format: HistoryFormat;
  readonly model: AnyModel;
  /** False if `model` is only the default, which the file's operations may replace. */
  readonly isChosen: boolean;
  /** True if the user has given the initial state. */
  readonly hasInitial?: boolean;
  /** Replaces the parser for lines of `model` that need no rewriting. */
  readonly sift?: ((lines: Lines) => History) | undefined;
}

/**
 * Returns a file's history, and the model with which to check it.
 * @throws HistoryError with the line number
 */
export function readHistoryFile(
  file: OpenedFile,
  { format, model, isChosen, hasInitial, sift }: FileReading,
): History & { readonly model: AnyModel } {
  if (format !== 'jsonl') return { ...parseAnnotatedHistory(file.chunks, format, model), model };
  const mayBePlain = !isChosen && mayBePlainStore(file.start, model);
  return readRecorded(file, mayBePlain ? undefined : model, (chunks, pass) => {
    const seen: string[] = [];
    const plain = mayBePlain ? plainStoreOf(chunks, seen) : undefined;
    if (plain !== undefined)
      return { ...plain.parse(hasInitial, pass === 'second'), model: plain.model };
    const lines = startingWith(seen, chunks);
    return {
      ...(pass === 'only' && sift ? sift(lines) : parseAnnotatedJsonl(lines, model)),
      model,
    };
  });
}
