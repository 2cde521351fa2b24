/** Builds the subject of a failure: the data and the nodes that it is about. */
import type { Subject } from '../../sim/index.ts';
import type { HistoryLine } from '../define/history.ts';
import { groupBy } from '../group-by.ts';

/** One value of a subject, with the name of its field. */
export type SubjectEntry = readonly [name: string, value: string | number];

/** These fields say what was done, but not to which data. */
const TAGS: ReadonlySet<string> = new Set(['op', 'type', 'kind', 'err', 'status']);

/** A subject is stored with each failed run of a sweep, so its size is limited. */
const ENTRIES_MAX = 24;
const ITEMS_MAX = 8;
const LENGTH_MAX = 80;
const DEPTH_MAX = 5;

/** Only this many characters of a message are searched for identifiers. */
const MESSAGE_MAX = 2000;

/** Matches a quoted string, a word followed by a number, a word such as `ann-14`, or a path. */
const IDENTIFIER =
  /"((?:[^"\\]|\\.)+)"|\b([a-z]{3,}) (\d+)\b(?![.:]\d)|(\b[a-z][\w:/-]*\d\w*|(?<!\S)\/[\w/-]+)/gi;

/** Returns the strings and numbers in records such as operations, by the names of their fields. */
export function subjectOfRecords(records: readonly unknown[]): Subject {
  return fromEntries(records.flatMap((record) => leavesOf('value', record, 0)));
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
 * Returns the subject that a check has named. If it has named none, returns the nodes and the
 * identifiers in its message, whatever the message's wording.
 */
export function subjectEntries(
  failure: { readonly subject?: Subject | undefined; readonly reason?: string | undefined },
  nodes: ReadonlySet<string | undefined>,
): SubjectEntry[] {
  const subject =
    failure.subject ??
    fromEntries(identifiersIn(failure.reason?.slice(0, MESSAGE_MAX) ?? '', nodes));
  return Object.entries(subject).flatMap(([name, values]) =>
    [values].flat().map((value): SubjectEntry => [name, value]),
  );
}

function leavesOf(name: string, value: unknown, depth: number): SubjectEntry[] {
  if (TAGS.has(name) || value === '' || depth > DEPTH_MAX) return [];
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

function identifiersIn(message: string, nodes: ReadonlySet<string | undefined>): SubjectEntry[] {
  const named = (message.match(/\w+(?:[.-]\w+)*/g) ?? []).filter((word) => nodes.has(word));
  // In JSON, a key or the name of an operation identifies no data, but `"value":22` does.
  const text = message.replace(/"(\w+)":("\w+")?/g, (_, key: string, word: string = '') =>
    TAGS.has(key) ? '' : `${key} ${word}`,
  );
  const found = [...text.matchAll(IDENTIFIER)].map(
    ([, quoted, word, number, bare]): SubjectEntry =>
      word === undefined ? ['value', bare ?? unescaped(quoted!)] : [word, Number(number)],
  );
  return [...named.map((node): SubjectEntry => ['node', node]), ...found];
}

function unescaped(quoted: string): string {
  try {
    return JSON.parse(`"${quoted}"`) as string;
  } catch {
    return quoted;
  }
}

function fromEntries(entries: readonly SubjectEntry[]): Subject {
  const distinct = new Map(entries.map((entry) => [JSON.stringify(entry), entry]));
  const byName = groupBy([...distinct.values()].slice(0, ENTRIES_MAX), ([name]) => name);
  return Object.fromEntries(
    [...byName].map(([name, own]) => [name, own.length > 1 ? own.map(([, v]) => v) : own[0]![1]]),
  );
}
