/** Reads JSON objects that are in an array, or that span several lines. */
import { HistoryError } from '../history/history-error.ts';
import { excerpt } from '../model/excerpt.ts';
import type { HistoryWarning } from './annotated-history.ts';
import { EdnReader } from './edn.ts';
import { findTrailingComma, parseJsonExactly } from './exact-numbers.ts';
import { trailingCommaError } from './json-fields.ts';
import { assertWithinLimits, withLineFeeds } from './lines.ts';

/** One object of a file. `line` is the line on which its text `source` starts. */
export interface JsonObjectInFile {
  readonly line: number;
  readonly source: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

/**
 * Yields the objects of an array, or of a sequence of objects.
 * @param item - names an object in error messages, such as `an event`
 * @throws HistoryError with the line number
 */
export function* jsonObjects(text: string, item: string): Generator<JsonObjectInFile, void> {
  // Use the EDN reader to step from one JSON object to the next. This works because the brackets,
  // commas and whitespace between the objects are valid EDN too.
  const reader = new EdnReader(text);
  const isList = reader.peek() === '[';
  if (isList) reader.skip();
  while (reader.peek() === '{') {
    const line = reader.lineHere();
    const source = reader.readJsonObjectSource();
    let fields: JsonObjectInFile['fields'];
    try {
      fields = parseJsonExactly(source) as typeof fields;
    } catch {
      const comma = findTrailingComma(source);
      if (comma !== undefined) throw trailingCommaError(source, comma, line);
      throw new HistoryError(`not JSON: ${excerpt(oneLine(source))}`, { line });
    }
    yield { line, source, fields };
  }
  if (isList) {
    if (reader.peek() !== ']') reader.expected(`${item} or "]"`);
    reader.skip();
  }
  if (reader.peek() !== undefined) reader.expected(isList ? 'nothing after the history' : item);
}

/** Matches the start of an array of objects, or of an object that continues on the next line. */
const LIST_START = /^\s*(?:\[\s*[{\]]|\{(?:.*,)?[ \t]*[\r\n])/;

/** A history with one object per line. `warning` explains how its lines are numbered. */
export interface ListedLines {
  readonly text: string;
  readonly warning?: HistoryWarning;
}

/**
 * Rewrites such a file with each object on the line on which it starts. If objects share a line,
 * they are numbered by their position instead. Returns undefined for any other file.
 * @param start - the file's content, or its first chunk
 * @param chunks - all chunks of the file, which are read only if it is rewritten
 * @throws HistoryError with the line number
 */
export function listAsLines(
  start: string,
  chunks: Iterable<string> = [start],
): ListedLines | undefined {
  if (!LIST_START.test(start)) return undefined;
  const text = withLineFeeds([...chunks].join(''));
  assertWithinLimits(text);
  const sources: string[] = [];
  const gaps: number[] = [];
  let previous = 0;
  for (const { line, source } of jsonObjects(text, 'an operation')) {
    sources.push(oneLine(source));
    gaps.push(line - previous);
    previous = line;
  }
  if (!gaps.includes(0))
    return { text: sources.map((source, i) => `${'\n'.repeat(gaps[i]! - 1)}${source}\n`).join('') };
  const message = 'several operations share a line of the file, so "line N" means the Nth one';
  return { text: `${sources.join('\n')}\n`, warning: { message } };
}

function oneLine(source: string): string {
  return source.replaceAll(/[\r\n]\s*/g, ' ');
}
