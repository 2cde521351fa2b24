/** Reads JSON objects that are in an array, are in a list inside an object, or span lines. */
import { HistoryError } from '../history/history-error.ts';
import { excerpt, shown, shownNames } from '../model/excerpt.ts';
import { isRecord } from '../model/shape.ts';
import type { HistoryWarning } from './annotated-history.ts';
import { EdnReader } from './edn.ts';
import { findTrailingComma, parseJsonExactly } from './exact-numbers.ts';
import { LAYOUT_ADVICE, trailingCommaError } from './json-fields.ts';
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

/** Matches the start of a list that is a field of an object, and may hold objects. */
const INNER_LIST = /:\s*\[\s*(?:[{\]]|$)/;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]/g;

/** A history with one object per line. `warnings` say how it was taken from the file. */
export interface ListedLines {
  readonly text: string;
  readonly warnings: readonly HistoryWarning[];
}

/**
 * Rewrites such a file with each object on the line on which it starts. If objects share a line,
 * they are numbered by their position instead. Returns undefined for any other file.
 * @param start - the file's content, or its first chunk
 * @param chunks - all chunks of the file, which are read only if it is rewritten
 * @throws HistoryError with the line number
 */
export function listAsLines(start: string, chunks: Iterable<string>): ListedLines | undefined {
  if (!LIST_START.test(start) && !mayEncloseList(start)) return undefined;
  const whole = withLineFeeds([...chunks].join(''));
  assertWithinLimits(whole);
  const { text, warnings } = innerList(whole) ?? { text: whole, warnings: [] };
  const sources: string[] = [];
  const gaps: number[] = [];
  let previous = 0;
  for (const { line, source } of jsonObjects(text, 'an operation')) {
    sources.push(oneLine(source));
    gaps.push(line - previous);
    previous = line;
  }
  const placed = (source: string, i: number): string => `${'\n'.repeat(gaps[i]! - 1)}${source}\n`;
  if (!gaps.includes(0)) return { text: sources.map(placed).join(''), warnings };
  const message = 'several operations share a line of the file, so "line N" means the Nth one';
  return {
    text: `${sources.join('\n')}\n`,
    warnings: [...warnings, { message, isDescription: true }],
  };
}

/** Returns true if a file starts with an object that has a list, and not with a line of many. */
function mayEncloseList(start: string): boolean {
  const [, first = '', next] = /^\s*(\{.*)\s*(\S)?/.exec(start) ?? [];
  return INNER_LIST.test(first) && (next === undefined || !first.trimEnd().endsWith('}'));
}

/**
 * If a file is one object that encloses the operations, returns their list on its original lines.
 * @throws HistoryError if the object has several lists of objects
 */
function innerList(text: string): ListedLines | undefined {
  if (!/^\s*\{/.test(text)) return undefined;
  const [only, second] = jsonObjects(text, 'an operation');
  const { fields, line } = only!;
  if (second !== undefined || 'call' in fields || 'invoked' in fields) return undefined;
  const arrays = Object.keys(fields).filter((name) => Array.isArray(fields[name]));
  const filled = arrays.filter((name) => isRecord((fields[name] as unknown[])[0]));
  if (filled.length > 1) {
    const problem = `the lists ${shownNames(filled)} could each hold the operations`;
    throw new HistoryError(`${problem}. Keep only the right one. ${LAYOUT_ADVICE}`, { line });
  }
  const [name = arrays.find((one) => (fields[one] as unknown[]).length === 0)] = filled;
  if (name === undefined) return undefined;
  let [depth, key, from, to] = [0, '', 0, 0];
  for (const { 0: token, index } of text.matchAll(JSON_TOKEN)) {
    if (token === '[' || token === '{') {
      if (++depth === 2 && JSON.parse(key) === name) from = index;
    } else if (token === ']' || token === '}') {
      if (--depth === 1 && JSON.parse(key) === name) to = index + 1;
    } else if (depth === 1) key = token;
  }
  const others = Object.keys(fields).filter((one) => one !== name);
  const message = `the check read the list ${shown(name)}, and ignored ${shownNames(others)}`;
  return {
    text: text.slice(0, from).replaceAll(/[^\n]/g, '') + text.slice(from, to),
    warnings: others.length === 0 ? [] : [{ message, isDescription: true }],
  };
}

function oneLine(source: string): string {
  return source.replaceAll(/[\r\n]\s*/g, ' ');
}
