import { fnv1a } from '../sim/index.ts';
import type { Application, KeyValue } from './contract.ts';
import { invalidResultError } from './user-code.ts';

/** Values grouped by key, in insertion order. */
export type Groups = Map<string, string[]>;

export function addTo(groups: Groups, key: string, value: string): void {
  const values = groups.get(key);
  if (values === undefined) groups.set(key, [value]);
  else values.push(value);
}

/** Adds several values for one key. The group may take ownership of the `more` array. */
function addAll(groups: Groups, key: string, more: string[]): void {
  const values = groups.get(key);
  if (values === undefined) groups.set(key, more);
  else for (const value of more) values.push(value);
}

/**
 * A map task's output, by the number of the reduce task that receives each part. A reduce task that
 * receives no keys has no entry.
 */
export type Buckets = ReadonlyMap<number, Groups>;

/** Groups the pairs of one map task by key, applies the combiner, and partitions them. */
export function bucketsOf(pairs: Iterable<KeyValue>, app: Application, reduces: number): Buckets {
  const groups: Groups = new Map();
  for (const { key, value } of pairs) addTo(groups, key, value);
  const buckets = new Map<number, Groups>();
  for (const [key, values] of groups) {
    const reduce = app.partition?.(key, reduces) ?? partitionOf(key, reduces);
    if (!Number.isInteger(reduce) || reduce < 0 || reduce >= reduces) {
      throw invalidResultError(
        `partition("${key}", ${reduces}) returned ${reduce}; expected an integer from 0 ` +
          `to ${reduces - 1}`,
      );
    }
    let bucket = buckets.get(reduce);
    if (bucket === undefined) buckets.set(reduce, (bucket = new Map<string, string[]>()));
    bucket.set(key, app.combine === undefined ? values : [combined(app.combine(key, values))]);
  }
  return buckets;
}

function combined(found: unknown): string {
  if (typeof found === 'string') return found;
  throw invalidResultError(
    `combine must return a string, but it returned ${JSON.stringify(found)}`,
  );
}

/** Returns the keys sorted by UTF-16 code units. Output files must be sorted by key (§4.2). */
export function sortedKeys(groups: Groups): string[] {
  return [...groups.keys()].toSorted((a, b) => (a < b ? -1 : 1));
}

/** The last line of an intermediate file, which makes a truncated file detectable. */
const END = '.';

/** Encodes groups as a file with one JSON array per line: a key followed by its values. */
export function encode(groups: Iterable<readonly [string, readonly string[]]>): string {
  let content = '';
  for (const [key, values] of groups) content += `${JSON.stringify([key, ...values])}\n`;
  return `${content}${END}\n`;
}

/**
 * Decodes a file written by {@link encode} and adds its pairs to `groups`.
 * @throws SyntaxError if the file is truncated, in which case nothing is added
 */
export function decodeInto(groups: Groups, content: string): void {
  const lines = content.split('\n');
  if (lines.pop() !== '' || lines.pop() !== END) {
    throw new SyntaxError('an intermediate file is truncated: its end marker is missing');
  }
  for (const line of lines) {
    const [key, ...values] = JSON.parse(line) as [string, ...string[]];
    addAll(groups, key, values);
  }
}

export function outputLine(key: string, value: string): string {
  return `${key} ${value}\n`;
}

/**
 * Returns a key's reduce task, computed as in the lab from its 32-bit FNV-1a hash without the sign
 * bit.
 */
export function partitionOf(key: string, reduces: number): number {
  return (fnv1a(key) & 0x7fffffff) % reduces;
}
