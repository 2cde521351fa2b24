/** Reads the events of a Jepsen history from EDN, JSON or text lines, without interpreting them. */
import { HistoryError } from '../history/history-error.ts';
import { shown } from '../model/excerpt.ts';
import { isRecord } from '../model/shape.ts';
import type { HistoryWarning } from './annotated-history.ts';
import { END, EdnReader, textOf } from './edn.ts';
import type { EventType } from './event-pairing.ts';
import { jsonObjects } from './json-list.ts';
import { isNestedDeeper, MAX_DEPTH, MAX_LINES, tooManyError } from './limits.ts';
import { assertWithinLimits, numberedLines } from './lines.ts';

/** One event of a Jepsen history. */
export interface JepsenEvent {
  /** One-based line number in the file. */
  readonly line: number;
  /**
   * The event's `:process` field, which identifies the client. A keyword such as `:nemesis` loses
   * its colon. Undefined if the event has no such field.
   */
  readonly process: string | number | undefined;
  readonly type: EventType;
  /** The `:f` field without its colon, such as `read`. Undefined if the event has none. */
  readonly name: string | undefined;
  /**
   * The event's `:key` field. Some Jepsen tests put the key here, and others put a `[key value]`
   * pair in `:value`.
   */
  readonly key: unknown;
  readonly value: unknown;
  /** Time of the event, in nanoseconds. */
  readonly time: unknown;
  readonly error: unknown;
  /**
   * True for a line in the undated log format of Jepsen's first etcd test, if the line has no error
   * after its value.
   */
  isEtcdLine?: boolean;
}

/** Matches the logger prefix of an event in a Jepsen log. */
const LOG_PREFIX = /^.*?\bjepsen\.(?:util|print)(?::| -)?\s+/;
const ETCD_PREFIX = /^INFO\s+jepsen\.util\s+-\s/;
/** Matches the start of a log message. */
const LOG_LINE = /^(?:\d{4}-\d\d-\d\d|INFO|WARN|ERROR|DEBUG)\b/;
/** Matches the start of an event line: a process, a type and a function. */
const EVENT_START = /^(?!:type\b)\S+\s+:(?:invoke|ok|fail|info)\s+\S/;
/** Matches a line that is probably a damaged event, and therefore must not be skipped. */
const EVENT_LIKE = /^\d+\s+:\w|(?:^|\s)\d+\s+:(?:invoke|ok|fail|info)\s+:\w/;
const TYPES: ReadonlyMap<unknown, EventType> = new Map(
  (['invoke', 'ok', 'fail', 'info'] as const).flatMap((type) => [
    [type, type],
    [`:${type}`, type],
  ]),
);

/**
 * Reads all events, in whichever notation the text uses.
 * @param warnings - receives one warning for each range of lines that is skipped
 * @throws HistoryError with the line number
 */
export function readJepsenEvents(text: string, warnings: HistoryWarning[]): JepsenEvent[] {
  if (!/^\s*[[({#;]/.test(text)) return readLineEvents(text, warnings);
  assertWithinLimits(text, (line) => line.startsWith(';'));
  const events: JepsenEvent[] = [];
  for (const event of /^\s*\[?\s*\{\s*"/.test(text) ? jsonEvents(text) : ednEvents(text)) {
    if (events.push(event) > MAX_LINES) throw tooManyError('events', event.line);
  }
  return events;
}

/** Yields the events of `history.edn`, which are maps that may be enclosed in a vector or list. */
function* ednEvents(text: string): Generator<JepsenEvent, void> {
  const reader = new EdnReader(text);
  const closing = { '[': ']', '(': ')' }[reader.peek()!];
  if (closing !== undefined) reader.skip();
  for (let next = reader.peek(); next !== undefined; next = reader.peek()) {
    if (next === closing) {
      reader.skip();
      if (reader.peek() !== undefined) reader.expected('nothing after the history');
      return;
    }
    const line = reader.lineHere();
    const map = reader.read();
    if (!isRecord(map) || !(':type' in map)) {
      const got = shown(map);
      throw new HistoryError(`expected {:process 0, :type :invoke, ...}, got ${got}`, { line });
    }
    const { ':process': process, ':type': type, ':f': f, ':value': value, ':error': error } = map;
    yield toEvent(line, { process, type, f, value, error, key: map[':key'], time: map[':time'] });
  }
  if (closing !== undefined) reader.expected(`"${closing}" after the last event`);
}

/** Yields the events of a JSON history, which is a list of objects or a sequence of objects. */
function* jsonEvents(text: string): Generator<JepsenEvent, void> {
  for (const { line, source, fields } of jsonObjects(text, 'an event')) {
    if (source.length > 2 * MAX_DEPTH && isNestedDeeper(fields, MAX_DEPTH + 1)) {
      throw new HistoryError(`values may be nested at most ${MAX_DEPTH} deep`, { line });
    }
    yield toEvent(line, fields);
  }
}

/**
 * Reads events from text lines like `0 :invoke :write 3`. Two kinds of other line are skipped with
 * a warning: unrelated log messages, and the continuation lines of an error. Jepsen prints an
 * event's error without escaping newlines, so an error can span several lines.
 */
function readLineEvents(text: string, warnings: HistoryWarning[]): JepsenEvent[] {
  const events: JepsenEvent[] = [];
  /**
   * If lines that are not events may be skipped at this point, this describes them for the warning,
   * such as `the rest of the error on line 7`. If it is undefined, a line that is not an event is a
   * parse error.
   */
  let context: string | undefined;
  let skipped: { line: number; lastLine: number; message: string } | undefined;
  const isMessage = (whole: string): boolean => !EVENT_START.test(whole.replace(LOG_PREFIX, ''));
  for (const { number: line, text: whole } of numberedLines(text, isMessage)) {
    const body = whole.replace(LOG_PREFIX, '');
    if (EVENT_START.test(body)) {
      const reader = new EdnReader(body, 0, line);
      const [process, type, f, value] = [0, 1, 2, 3].map(() => reader.read());
      const error = type === ':ok' && !reader.isAtEnd && body.trim().split(/\s*\t/)[4];
      const event = toEvent(line, { process, type, f, error, value: value === END ? null : value });
      event.isEtcdLine = reader.isAtEnd && ETCD_PREFIX.test(whole);
      events.push(event);
      const mayHaveError = type === ':fail' || type === ':info' || !reader.isAtEnd;
      context = mayHaveError ? `the rest of the error on line ${line}` : undefined;
      skipped = undefined;
      continue;
    }
    if (LOG_LINE.test(whole)) context = 'log messages that are not events';
    if (context === undefined || EVENT_LIKE.test(body)) {
      const expected = 'PROCESS :invoke|:ok|:fail|:info :FUNCTION VALUE';
      throw new HistoryError(`expected ${expected}, got ${shown(body)}`, { line });
    }
    if (skipped === undefined) {
      skipped = { line, lastLine: line, message: `skipped as ${context}` };
      warnings.push(skipped);
    }
    skipped.lastLine = line;
  }
  return events;
}

function toEvent(line: number, fields: Readonly<Record<string, unknown>>): JepsenEvent {
  const { process, f, key, value = null, time, error } = fields;
  const type = TYPES.get(fields['type']);
  if (type === undefined) {
    const problem = `expected one of :invoke, :ok, :fail, :info, got ${shown(fields['type'])}`;
    throw new HistoryError(problem, { line, field: ':type' });
  }
  const id = typeof process === 'number' ? process : nameOf(process);
  return { line, process: id, type, name: nameOf(f), key: key ?? undefined, value, time, error };
}

/**
 * Converts a field's value to a string, and removes the colon of a keyword such as `:read`. Returns
 * undefined for nil.
 */
function nameOf(value: unknown): string | undefined {
  if (value === undefined || value === null || value === END) return undefined;
  const text = textOf(value);
  return text.startsWith(':') ? text.slice(1) : text;
}
