/** Builds the subject of a failure: the data and the nodes that it is about. */
import type { Subject } from '../../../sim/index.ts';
import { isAwaited, type HistoryLine } from '../define/history.ts';
import type { StoryLine, ViolationClass } from '../define/verdict.ts';

/** One value of a subject, with the name of its field. */
export type SubjectEntry = readonly [name: string, value: string | number];

/** These fields say what was done, but not to which data. */
const TAGS: ReadonlySet<string> = new Set(['op', 'type', 'kind', 'err', 'status']);

/**
 * The names that have a fixed meaning in a subject. In `exitEvent`, its node has exited. With a
 * `layer`, the failure is in that layer, even if the one below has data of the same names.
 * `judgedResult` has the name and the result of an operation that a check has stopped as it
 * returned, so that the history lacks its result.
 */
const RESERVED: ReadonlySet<string> = new Set([
  'node',
  'field',
  'event',
  'exitEvent',
  'layer',
  'judgedResult',
]);

/** A subject is stored with each failed run of a sweep, so its size is limited. */
const ENTRIES_MAX = 24;
const ITEMS_MAX = 8;
const LENGTH_MAX = 80;
const DEPTH_MAX = 5;

/** Returns the strings and numbers in records such as operations, by the names of their fields. */
export function subjectOfRecords(records: readonly unknown[]): Subject {
  return subjectOfEntries(records.flatMap((record) => leavesOf('value', record, 0)));
}

/** Returns the clients, inputs and outputs of some operations, given by their indexes. */
export function subjectOfOperations(
  lines: readonly HistoryLine[],
  indexes: readonly number[],
): Subject {
  const operations = indexes.slice(0, ENTRIES_MAX).flatMap((index) => lines[index] ?? []);
  return subjectOfRecords(
    operations.flatMap(({ client, input, output }) => [{ client }, input, output]),
  );
}

/**
 * Returns the event in which the last operation of a check's story has returned, or -1. That may
 * follow the event of the failure, as when a get reads a value whose put is rejected later.
 */
export function lastEventOfStory(
  story: readonly StoryLine[] = [],
  lines: readonly HistoryLine[] = [],
): number {
  const eventOf = ({ who, timeUs }: StoryLine): number =>
    lines.findLast(({ client, completedUs }) => client === who && completedUs === timeUs)?.event ??
    -1;
  return Math.max(-1, ...story.map(eventOf));
}

/** An operation that has been pending for this long counts as stuck, in µs. */
const STUCK_US = 1_000_000;

/**
 * Returns the subject of a failed assertion that names none. A missed deadline is about the
 * operations that are stuck. A safety check is about the node on which it failed, and about the
 * operation that has just returned. Returns undefined for a failure of the whole run, such as an
 * exceeded bound on a resource.
 * @param node the node whose code was running, unless that was the scenario's script
 */
export function impliedSubject(
  kind: ViolationClass | undefined,
  lines: readonly HistoryLine[],
  nowUs: number,
  node: string | undefined,
): Subject | undefined {
  if (kind === 'performance') return undefined;
  if (kind === 'liveness') {
    const stuck = stuckOperations(lines, nowUs);
    return stuck[0] && { client: stuck.map(({ client }) => client), ...keyOf(stuck[0]) };
  }
  const returned = lines.findLast(
    ({ client, completedUs }) => completedUs === nowUs && client === (node ?? client),
  );
  if (returned === undefined) return node === undefined ? undefined : { node };
  return { client: returned.client, event: returned.event!, ...keyOf(returned) };
}

/** Returns the operations for which their clients have long been waiting, the oldest first. */
export function stuckOperations(lines: readonly HistoryLine[], nowUs: number): HistoryLine[] {
  // A client that has called again has given up on its earlier operations.
  const latest = new Map(lines.map((line) => [line.client, line]));
  return [...latest.values()]
    .filter((line) => isAwaited(line) && nowUs - line.invokedUs >= STUCK_US)
    .toSorted((a, b) => a.invoked - b.invoked);
}

function keyOf({ input }: HistoryLine): Subject {
  const { key } = subjectOfRecords([input]);
  return key === undefined ? {} : { key };
}

/** A subject, with the names that have a fixed meaning set apart from its data. */
export interface SubjectParts {
  readonly nodes: readonly string[];
  readonly fields: readonly string[];
  readonly events: readonly number[];
  readonly data: readonly SubjectEntry[];
}

/** @param nodes the nodes of the run. A value that is one of them counts as a node, not as data */
export function partsOfSubject(
  subject: Subject | undefined,
  nodes: ReadonlySet<unknown>,
): SubjectParts {
  const entries = Object.entries(subject ?? {}).flatMap(([name, values]) =>
    [values].flat().map((value): SubjectEntry => [name, value]),
  );
  const named = (wanted: string): (string | number)[] =>
    entries.filter(([name]) => name === wanted).map(([, value]) => value);
  return {
    nodes: entries.filter(([, value]) => nodes.has(value)).map(([, value]) => String(value)),
    fields: named('field').map(String),
    events: named('event').map(Number),
    data: entries.filter(
      ([name, value]) => !RESERVED.has(name) && !nodes.has(value) && value !== '',
    ),
  };
}

/** Counts the occurrences of a key or a value in a text, except inside a longer word. */
export function countMentions(text: string, value: string): number {
  const isWordAt = (i: number): boolean => /[\w-]/.test(text[i] ?? '') && text[i - 1] !== '\\';
  const [isOpenLeft, isOpenRight] = [/^\w/.test(value), /\w$/.test(value)];
  let count = 0;
  for (let at = text.indexOf(value); at !== -1; at = text.indexOf(value, at + value.length)) {
    if (!(isOpenLeft && isWordAt(at - 1)) && !(isOpenRight && isWordAt(at + value.length))) count++;
  }
  return count;
}

function leavesOf(name: string, value: unknown, depth: number): SubjectEntry[] {
  if (TAGS.has(name) || name === 'event' || name === 'field') return [];
  if (value === '' || depth > DEPTH_MAX) return [];
  if (typeof value === 'string') return value.length > LENGTH_MAX ? [] : [[name, value]];
  if (typeof value === 'number') return Number.isFinite(value) ? [[name, value]] : [];
  if (typeof value !== 'object' || value === null) return [];
  // The newest items of a list are at its end.
  if (Array.isArray(value))
    return value.slice(-ITEMS_MAX).flatMap((item) => leavesOf(name, item, depth + 1));
  // An event can contain any of the user's objects, so classes and getters are left alone.
  if (Object.getPrototypeOf(value) !== Object.prototype) return [];
  return Object.keys(value)
    .slice(0, ITEMS_MAX)
    .flatMap((key) => leavesOf(key, Object.getOwnPropertyDescriptor(value, key)?.value, depth + 1));
}

/** Builds a subject from its values. It leaves out duplicates, and values beyond the limit. */
export function subjectOfEntries(entries: readonly SubjectEntry[]): Subject {
  const distinct = new Map(entries.map((entry) => [JSON.stringify(entry), entry]));
  const byName = Map.groupBy([...distinct.values()].slice(0, ENTRIES_MAX), ([name]) => name);
  return Object.fromEntries(
    [...byName].map(([name, own]) => [name, own.length > 1 ? own.map(([, v]) => v) : own[0]![1]]),
  );
}
