import type { Annotation } from '../annotation.ts';
import { HistoryError } from '../history/history-error.ts';
import { builtInOf } from '../model/built-in.ts';
import type { AnyModel } from '../model/model.ts';
import { queueModel } from '../models/queue.ts';
import type { AnnotatedHistory, HistoryWarning } from './annotated-history.ts';
import { models } from '../models/index.ts';
import { NIL_READ, zeroNilRead } from './counter-nil.ts';
import { textOf } from './edn.ts';
import { EventPairing, type LogEvent, UNNAMED_PROCESS } from './event-pairing.ts';
import { withCompletedValues, valueGuesses } from './jepsen-late-values.ts';
import { drainGuesses, expandDrains } from './jepsen-drain.ts';
import { type JepsenEvent, readJepsenEvents } from './jepsen-events.ts';
import { inputOf, isTransactional, outputOf } from './jepsen-operation.ts';
import { assertSupportedWorkload } from './jepsen-workloads.ts';
import { timeGuesses, timeWarnings } from './time-warnings.ts';
import { withGuesses } from '../reading/weak-guess.ts';
import { failureIn } from '../reading/reported-failure.ts';

/** The value that Jepsen's first etcd test logs in place of an unknown result. */
const TIMED_OUT = ':timed-out';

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
 * annotations. A history of transactions may omit all `:invoke` events, as Elle allows.
 *
 * @throws HistoryError with the line number
 */
export function parseJepsenHistory(
  text: string,
  model: AnyModel,
): AnnotatedHistory<unknown, unknown> {
  const warnings: HistoryWarning[] = [];
  const { events, valueless } = withCompletedValues(readJepsenEvents(text, warnings), model);
  const clients = clientsOf(events);
  const ofClients = events.filter(({ process }) => clients.has(process));
  const hasCalls = ofClients.length === 0 || ofClients.some(({ type }) => type === 'invoke');
  const calls = hasCalls ? ofClients.filter(({ type }) => type === 'invoke') : ofClients;
  assertSupportedWorkload(calls, model);
  if (!hasCalls && !isTransactional(model)) {
    throw new HistoryError(
      `this history has no :invoke events, which the model ${model.name} needs in order to know ` +
        'which operations overlap; only a history of transactions may omit them',
      { line: calls[0]!.line },
    );
  }
  const isKeyed = !isTransactional(model) && calls.length > 0 && calls.every(hasKey);
  if (!isTransactional(model)) assertReadable(calls, isKeyed, model);
  if (!isTransactional(model) && !isKeyed) warnings.push(...keyWarnings(calls));
  const isEtcdLog = !isKeyed && calls.every(isEtcdCall);
  const recorder = new Recorder(model, {
    hasCalls,
    isKeyed,
    isEtcdLog,
    hasOwnUnit: hasOwnUnit(events),
  });
  const others: [stamp: number, event: JepsenEvent][] = [];
  for (const [index, event] of events.entries()) {
    if (clients.has(event.process)) recorder.record(index + 1, event);
    else others.push([index + 1, event]);
  }
  const { pairing, failedComparisonLine } = recorder;
  if (failedComparisonLine !== undefined) {
    const message =
      "this log has the format of Jepsen's first etcd test, so each :fail :cas is checked as a " +
      'comparison that failed. In history.edn and history.txt, it only means "no effect"';
    warnings.push({ line: failedComparisonLine, message });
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
  const { operations } = pairing;
  const swaps = timeWarnings(operations);
  warnings.push(...swaps);
  const [nil] = operations.filter((one) => zeroNilRead(model, one));
  if (nil !== undefined) warnings.push({ line: events[nil.return! - 1]!.line, message: NIL_READ });
  warnings.push(...failureWarnings(ofClients, model));
  const expanded = model === queueModel ? expandDrains(operations, warnings) : operations;
  const history = withGuesses(expanded, [
    ...valueGuesses(valueless, warnings),
    ...timeGuesses(operations, swaps),
    ...(expanded === operations ? [] : drainGuesses(operations)),
  ]);
  return { history, annotations, failed: pairing.failed, warnings };
}

/**
 * Warns of the first `:ok` event that reports a failure.
 * @throws HistoryError if a built-in model would count such an event as a write
 */
function failureWarnings(events: readonly JepsenEvent[], model: AnyModel): HistoryWarning[] {
  const failed = events.filter(({ type, error }) => type === 'ok' && failureIn({ error }, {}));
  const describe = ({ error }: JepsenEvent): string =>
    `this :ok event reports the failure ${textOf(error)}. Remove the error if the operation took ` +
    'effect, write :fail if it did not, and :info if it may have';
  const write = builtInOf(model) && failed.find(({ name }) => name !== 'read' && name !== 'get');
  if (write !== undefined) throw new HistoryError(describe(write), { line: write.line });
  return failed.slice(0, 1).map((event) => ({ line: event.line, message: describe(event) }));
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

/**
 * Rejects calls whose values would be checked with another meaning than their author's.
 * @throws HistoryError with the line number
 */
function assertReadable(calls: readonly JepsenEvent[], isKeyed: boolean, model: AnyModel): void {
  if (models[model.name] !== model) return;
  for (const { name, line, value } of calls) {
    const argument: unknown = isKeyed ? (value as unknown[])[1] : value;
    if (name !== 'cas' || !Array.isArray(argument) || argument.length === 2) continue;
    const problem = `expected [old new] or [key [old new]] for a :cas, got ${textOf(value)}`;
    throw new HistoryError(problem, { line, field: ':value' });
  }
  // A read has no argument, so a pair in its call can only be a key.
  const keyed = calls.find((call) => call.name === 'read' && hasKey(call));
  if (isKeyed || keyed === undefined) return;
  const { line, value } = calls.find((call) => !hasKey(call))!;
  throw new HistoryError(
    `expected [key value], because the :read in line ${keyed.line} has a key, got ${textOf(value)}`,
    { line, field: ':value' },
  );
}

/** Warns if a call without a key makes the pairs of all other calls count as plain values. */
function keyWarnings(calls: readonly JepsenEvent[]): HistoryWarning[] {
  const keyed = calls.find((call) => hasKey(call) && (call.value as unknown[])[1] === null);
  if (keyed === undefined) return [];
  const { line, value } = calls.find((call) => !hasKey(call))!;
  const message =
    `the value ${textOf(value)} is not [key value], unlike that in line ${keyed.line}, so the ` +
    'whole history was checked as one object without keys';
  return [{ line, message }];
}

/** Returns true if Jepsen's first etcd test can have logged this call. */
function isEtcdCall({ isEtcdLine, name }: JepsenEvent): boolean {
  return isEtcdLine === true && (name === 'read' || name === 'write' || name === 'cas');
}

/** Returns true if all events are within 1 ms, so that their times are hardly in nanoseconds. */
function hasOwnUnit(events: readonly JepsenEvent[]): boolean {
  const first = events.find(({ time }) => typeof time === 'number')?.time as number;
  return events.every(({ time }) => typeof time !== 'number' || Math.abs(time - first) < 1e6);
}

/** The conventions of one history, which are determined from all of its calls. */
interface Dialect {
  /** False if the history has only the events that complete an operation. */
  readonly hasCalls: boolean;
  /** True if each value is a pair of a key and the real value. */
  readonly isKeyed: boolean;
  /** True if a failed `:cas` is a result, which says that the comparison failed. */
  readonly isEtcdLog: boolean;
  /** True if messages show the times as they are written, and not in seconds. */
  readonly hasOwnUnit: boolean;
}

/** Converts the events of clients to operations. */
class Recorder {
  readonly pairing = new EventPairing<unknown, unknown>();
  /** The line of the first `:fail :cas` that was read as a failed comparison. */
  failedComparisonLine: number | undefined;
  private readonly model: AnyModel;
  private readonly dialect: Dialect;
  /** The timestamp of each client's latest event. Used only if the history has no calls. */
  private readonly lastStampOf = new Map<unknown, number>();

  constructor(model: AnyModel, dialect: Dialect) {
    this.model = model;
    this.dialect = dialect;
  }

  record(stamp: number, read: JepsenEvent): void {
    const { model, pairing, dialect } = this;
    const { line, process = UNNAMED_PROCESS, type, key, value, time } = read;
    // For a transactional model, an event without `:f` is treated as `txn`. Jepsen's transaction
    // checker, Elle, ignores that field, so histories written for Elle often omit it.
    const name = read.name ?? (isTransactional(model) ? 'txn' : undefined);
    if (name === undefined) {
      const problem = 'expected the name of a function, such as :read, got nothing';
      throw new HistoryError(problem, { line, field: ':f' });
    }
    const timeUs = typeof time === 'number' ? time / 1000 : undefined;
    const shownTime = dialect.hasOwnUnit && typeof time === 'number' ? time : undefined;
    const event: LogEvent = { line, stamp, timeUs, shownTime, process, type, name };
    const isPair = dialect.isKeyed && Array.isArray(value) && value.length === 2;
    const call = { name, process, key: isPair ? value[0] : key, value: isPair ? value[1] : value };
    if (!dialect.hasCalls) {
      const start = this.lastStampOf.get(process) ?? 0;
      pairing.begin({ ...event, stamp: start, isInferred: true }, inputOf(call, model));
      this.lastStampOf.set(process, stamp);
    }
    const isEtcdResult = dialect.isEtcdLog && read.isEtcdLine === true;
    if (type === 'invoke') pairing.begin(event, inputOf(call, model));
    else if (type === 'ok') pairing.return(event, outputOf(call, model));
    else if (type === 'info') pairing.abandon(event);
    else if (isEtcdResult && name === 'cas' && value !== TIMED_OUT) {
      pairing.return(event, { ok: false });
      this.failedComparisonLine ??= line;
    } else if (isEtcdResult && name === 'read' && value === TIMED_OUT) pairing.abandon(event);
    else pairing.discard(event);
  }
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
