import { HistoryError } from '../history/history-error.ts';
import type { AnyModel, Model } from '../model/model.ts';
import type { Operation } from '../history/operation.ts';
import type { AnnotatedHistory } from './annotated-history.ts';
import { readJepsenEvents } from './jepsen-events.ts';
import { parseJepsenHistory } from './jepsen-history.ts';
import { isTransactional } from './jepsen-operation.ts';
import { parseAnnotatedJsonl } from './jsonl.ts';
import { type Lines, withLineFeeds } from './lines.ts';
import { parsePorcupineKv } from './porcupine-kv.ts';
import { openRecorded, readRecorded } from './recorded/recorded-file.ts';
import { parseTextbook } from './textbook.ts';

/** Name of a file format. */
export type HistoryFormat = 'jsonl' | 'jepsen' | 'porcupine-kv' | 'textbook';

/**
 * Parses a history file. Operations are checked with `model.validate`, or accepted as they are if
 * the model has none.
 *
 * @param text - content of the file
 * @throws HistoryError with the line number, if the file is malformed or has an operation that the
 * model rejects
 */
export function parseHistory<S, I, O>(
  text: string,
  format: HistoryFormat,
  model: Model<S, I, O>,
): Operation<I, O>[] {
  return [...parseAnnotatedHistory(text, format, model).history];
}

/**
 * Like {@link parseHistory}, but also returns the file's annotations, and warnings that say which
 * fields were read under another name or not at all.
 *
 * @param text - content of the file, or chunks of complete lines. General operations are processed
 * one chunk at a time, so a large file of them is never fully in memory.
 */
export function parseAnnotatedHistory<S, I, O>(
  text: Lines,
  format: HistoryFormat,
  model: Model<S, I, O>,
): AnnotatedHistory<I, O> {
  return parse(text, format, model) as AnnotatedHistory<I, O>;
}

function parse(
  lines: Lines,
  format: HistoryFormat,
  model: AnyModel,
): AnnotatedHistory<unknown, unknown> {
  if (format === 'jsonl')
    return readRecorded(openRecorded(lines), model, (own) => parseAnnotatedJsonl(own, model));
  const whole = typeof lines === 'string' ? lines : [...lines].join('');
  const text = withLineFeeds(whole.replace(/^\uFEFF/, ''));
  if (format === 'jepsen') return parseJepsen(text, model);
  if (format === 'textbook') {
    const parsed = parseTextbook(text);
    return { ...parsed, history: forModel(parsed.history, model) };
  }
  return { history: forModel(parsePorcupineKv(text), model), annotations: [] };
}

function parseJepsen(text: string, model: AnyModel): AnnotatedHistory<unknown, unknown> {
  const parsed = parseJepsenHistory(text, model);
  // Validate the aborted transactions too. The isolation check needs them, because reading a value
  // that an aborted transaction wrote is an anomaly.
  if (isTransactional(model)) forModel(parsed.failed ?? [], model);
  const lineOfEvent = (stamp: number): number | undefined =>
    readJepsenEvents(text, [])[stamp - 1]?.line;
  return { ...parsed, history: forModel(parsed.history, model, lineOfEvent) };
}

/**
 * Validates the parsed operations against the model that the user chose. This is needed because
 * some file formats produce operations for one specific model, which may be a different one.
 * @param lineOfEvent - returns the line of a return, in a format that gives it a line of its own
 */
function forModel(
  history: readonly Operation<unknown, unknown>[],
  model: AnyModel,
  lineOfEvent?: (stamp: number) => number | undefined,
): readonly Operation<unknown, unknown>[] {
  for (const { input, output, metadata, return: end } of history) {
    const problem = model.validate?.(input, output);
    if (problem === undefined) continue;
    const isInResult = end !== undefined && model.validate!(input, undefined) === undefined;
    const line = (isInResult && lineOfEvent?.(end)) || (metadata as { readonly line: number }).line;
    throw new HistoryError(`model ${model.name}: ${problem}`, { line });
  }
  return history;
}
