import type { Annotation } from '../annotation.ts';
import { HistoryError } from '../history/history-error.ts';
import { shown } from '../model/excerpt.ts';
import type { AnyModel } from '../model/model.ts';
import type { AnnotatedHistory } from './annotated-history.ts';
import { END, EdnReader, textOf } from './edn.ts';
import { EventPairing, type EventType, type LogEvent } from './event-pairing.ts';
import { inputOf, outputOf } from './jepsen-operation.ts';
import { numberedLines } from './lines.ts';

/** One event, as it appears in the file. */
interface JepsenEvent {
  /** One-based line number in the file. */
  readonly line: number;
  readonly process: unknown;
  readonly type: unknown;
  readonly name: unknown;
  readonly value: unknown;
  /** Time of the event, in nanoseconds. */
  readonly time?: unknown;
}

/** Matches the logger prefix of an event in a Jepsen log. */
const LOG_PREFIX = /^.*?\bjepsen\.util(?::| -)?\s+/;
/** Matches a Jepsen log line that is not an event. */
const LOG_LINE = /^(?:\d{4}-\d\d-\d\d|INFO|WARN|ERROR|DEBUG)\b/;
const TYPES: ReadonlySet<unknown> = new Set([':invoke', ':ok', ':fail', ':info']);

/**
 * Parses the histories that Jepsen and Maelstrom store.
 *
 * - `history.edn` has one map per event, like `{:process 0, :type :invoke, :f :write, :value 3}`.
 *   The maps may be tagged, and may be enclosed in a vector.
 * - `history.txt` and log files have lines like `0 :invoke :write 3`.
 *
 * `:fail` means that the operation had no effect, and `:info` that it stays pending. If every value
 * is a key/value pair (`jepsen.independent`), each key is a separate object. Nemesis events become
 * annotations.
 *
 * @throws HistoryError with the line number
 */
export function parseJepsenHistory(
  text: string,
  model: AnyModel,
): AnnotatedHistory<unknown, unknown> {
  const events = /^\s*[[({#;]/.test(text) ? ednEvents(text) : lineEvents(text);
  const calls = events.filter((event) => event.type === ':invoke' && isClient(event));
  const isKeyed = calls.length > 0 && calls.every(hasKey);
  const pairing = new EventPairing<unknown, unknown>();
  const annotations: Annotation[] = [];
  const faults = new Map<unknown, number>();
  for (const [index, event] of events.entries()) {
    const stamp = index + 1;
    if (isClient(event)) record(pairing, stamp, event, isKeyed, model);
    else annotate(annotations, faults, stamp, event);
  }
  return { history: pairing.operations, annotations, failed: pairing.failed };
}

/** Parses the events of an EDN history. */
function ednEvents(text: string): JepsenEvent[] {
  const reader = new EdnReader(text);
  const closing = { '[': ']', '(': ')' }[reader.peek()!];
  if (closing !== undefined) reader.skip();
  const events: JepsenEvent[] = [];
  for (let next = reader.peek(); next !== undefined; next = reader.peek()) {
    if (next === closing) {
      reader.skip();
      if (reader.peek() !== undefined) reader.expected('nothing after the history');
      return events;
    }
    const line = reader.lineHere();
    const map = reader.read();
    if (typeof map !== 'object' || map === null || !(':type' in map)) {
      const got = shown(map);
      throw new HistoryError(`expected {:process 0, :type :invoke, ...}, got ${got}`, { line });
    }
    const fields = map as Readonly<Record<string, unknown>>;
    const { ':process': process, ':type': type, ':f': name, ':value': value } = fields;
    events.push({ line, process, type, name, value: value ?? null, time: fields[':time'] });
  }
  if (closing !== undefined) reader.expected(`"${closing}" after the last event`);
  return events;
}

/** Parses events from lines like `0 :invoke :write 3`. */
function lineEvents(text: string): JepsenEvent[] {
  return [...numberedLines(text)].flatMap(({ number: line, text: whole }) => {
    const event = whole.replace(LOG_PREFIX, '');
    if (event === whole && LOG_LINE.test(whole)) return [];
    const reader = new EdnReader(event, 0, line);
    const [process, type, name, value] = [0, 1, 2, 3].map(() => reader.read());
    if (TYPES.has(type) && name !== END) {
      return [{ line, process, type, name, value: value === END ? null : value }];
    }
    throw new HistoryError(
      `expected PROCESS :invoke|:ok|:fail|:info :FUNCTION VALUE, got ${shown(event)}`,
      { line },
    );
  });
}

/** Returns true if the event comes from a client rather than the nemesis. */
function isClient({ process }: JepsenEvent): boolean {
  return typeof process === 'number';
}

/** Returns true if a call's value includes a key, as in `[k nil]` or `[k [from to]]`. */
function hasKey({ name, value }: JepsenEvent): boolean {
  if (!Array.isArray(value) || value.length !== 2 || name === ':txn') return false;
  if (name === ':read') return value[1] === null;
  return name !== ':cas' || Array.isArray(value[1]);
}

function record(
  pairing: EventPairing<unknown, unknown>,
  stamp: number,
  { line, process, type, name, value, time }: JepsenEvent,
  isKeyed: boolean,
  model: AnyModel,
): void {
  if (!TYPES.has(type)) {
    const types = [...TYPES].join(', ');
    throw new HistoryError(`:type: expected one of ${types}, got ${shown(type)}`, { line });
  }
  const event: LogEvent = {
    line,
    stamp,
    timeUs: typeof time === 'number' ? time / 1000 : undefined,
    process: process as number,
    type: String(type).slice(1) as EventType,
    name: textOf(name).replace(/^:/, ''),
  };
  const pair = isKeyed && Array.isArray(value) && value.length === 2 ? value : [undefined, value];
  const call = { name: event.name, process: event.process, key: pair[0], value: pair[1] };
  if (event.type === 'invoke') pairing.begin(event, inputOf(call, model));
  else if (event.type === 'ok') pairing.return(event, outputOf(call, model));
  else if (event.type === 'fail') pairing.discard(event);
  else pairing.abandon(event);
}

/** Turns the nemesis's two events for an action, its start and its end, into one annotation. */
function annotate(
  annotations: Annotation[],
  open: Map<unknown, number>,
  stamp: number,
  { process, name, value }: JepsenEvent,
): void {
  const start = open.get(name);
  if (start === undefined) {
    open.set(name, stamp);
    return;
  }
  open.delete(name);
  const details = value === null ? {} : { details: textOf(value) };
  const tag = textOf(process ?? 'other').replace(/^:/, '');
  annotations.push({ tag, start, end: stamp, description: textOf(name), ...details });
}
