import type { Annotation } from '../annotation.ts';
import { HistoryError } from '../history/history-error.ts';
import type { AnyModel } from '../model/model.ts';
import type { AnnotatedHistory, HistoryWarning } from './annotated-history.ts';
import { textOf } from './edn.ts';
import { EventPairing, type LogEvent, UNNAMED_PROCESS } from './event-pairing.ts';
import { type JepsenEvent, readJepsenEvents } from './jepsen-events.ts';
import { inputOf, isTransactional, outputOf } from './jepsen-operation.ts';

/**
 * Parses the histories that Jepsen and Maelstrom store.
 *
 * - `history.edn` has one map per event, like `{:process 0, :type :invoke, :f :write, :value 3}`.
 *   The maps may be tagged, and may be enclosed in a vector.
 * - JSON histories have the same events as objects, in a list or one after another.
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
  const warnings: HistoryWarning[] = [];
  const events = readJepsenEvents(text, warnings);
  const clients = clientsOf(events);
  const calls = events.filter(({ type, process }) => type === 'invoke' && clients.has(process));
  const isKeyed = !isTransactional(model) && calls.length > 0 && calls.every(hasKey);
  const pairing = new EventPairing<unknown, unknown>();
  const others: [stamp: number, event: JepsenEvent][] = [];
  for (const [index, event] of events.entries()) {
    if (clients.has(event.process)) record(pairing, index + 1, event, isKeyed, model);
    else others.push([index + 1, event]);
  }
  const unnamed = calls.find(({ process }) => process === undefined);
  if (unnamed !== undefined) {
    const message = 'this event has no :process; all such events are treated as one client';
    warnings.push({ line: unnamed.line, message });
  }
  const functions = new Set(calls.map(({ name }) => name));
  for (const [, { line, process, name }] of others) {
    if (process === 'nemesis' && !functions.has(name)) continue;
    const message =
      process === undefined
        ? 'this event is not checked, because it has no :process'
        : `this event is not checked, because :process ${process} is not a client`;
    warnings.push({ line, message });
  }
  const annotations = toAnnotations(others);
  return { history: pairing.operations, annotations, failed: pairing.failed, warnings };
}

/**
 * Returns the processes that are clients. This excludes the nemesis (Jepsen's fault injector), and
 * any process that has no number and only logs `:info` events.
 */
function clientsOf(events: readonly JepsenEvent[]): Set<JepsenEvent['process']> {
  const clients = new Set<JepsenEvent['process']>();
  for (const { process, type } of events) {
    if (typeof process === 'number' || type !== 'info') clients.add(process);
  }
  clients.delete('nemesis');
  return clients;
}

/** Returns true if a call's value includes a key, as in `[k nil]` or `[k [from to]]`. */
function hasKey({ name, key, value }: JepsenEvent): boolean {
  if (key !== undefined || !Array.isArray(value) || value.length !== 2) return false;
  if (name === 'read') return value[1] === null;
  return name !== 'txn' && (name !== 'cas' || Array.isArray(value[1]));
}

function record(
  pairing: EventPairing<unknown, unknown>,
  stamp: number,
  { line, process = UNNAMED_PROCESS, type, name: given, key, value, time }: JepsenEvent,
  isKeyed: boolean,
  model: AnyModel,
): void {
  // For a transactional model, an event without `:f` is treated as `txn`. Jepsen's transaction
  // checker, Elle, ignores that field, so histories written for Elle often omit it.
  const name = given ?? (isTransactional(model) ? 'txn' : undefined);
  if (name === undefined) {
    const problem = 'expected the name of a function, such as :read, got nothing';
    throw new HistoryError(problem, { line, field: ':f' });
  }
  const timeUs = typeof time === 'number' ? time / 1000 : undefined;
  const event: LogEvent = { line, stamp, timeUs, process, type, name };
  const pair = isKeyed && Array.isArray(value) && value.length === 2 ? value : [key, value];
  const call = { name, process, key: pair[0], value: pair[1] };
  if (type === 'invoke') pairing.begin(event, inputOf(call, model));
  else if (type === 'ok') pairing.return(event, outputOf(call, model));
  else if (type === 'fail') pairing.discard(event);
  else pairing.abandon(event);
}

/**
 * Converts events that do not come from a client to annotations. Jepsen's fault injector (the
 * nemesis) logs each fault twice, when it starts and when it ends, and each such pair becomes one
 * annotation.
 */
function toAnnotations(events: readonly [stamp: number, event: JepsenEvent][]): Annotation[] {
  const annotations: Annotation[] = [];
  const unfinished = new Map<unknown, Annotation>();
  for (const [stamp, { process = 'other', name = 'event', value }] of events) {
    const details = value === null ? {} : { details: textOf(value) };
    const annotation = { tag: String(process), start: stamp, description: `:${name}`, ...details };
    const started = unfinished.get(name);
    if (started === undefined) unfinished.set(name, annotation);
    else {
      unfinished.delete(name);
      annotations.push({ ...annotation, start: started.start, end: stamp });
    }
  }
  return [...annotations, ...unfinished.values()];
}
