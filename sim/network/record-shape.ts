import { hashString } from '../kernel/digest.ts';

/** Copies a value at nesting level `depth` within a message. */
export type Copy = (value: unknown, depth: number) => unknown;

/** The ordered keys of an object. Messages of one type usually share a shape. */
export interface RecordShape {
  readonly keys: readonly string[];
  /** Hash of the keys in their order. */
  readonly hash: number;
  /** Total size of the keys in the canonical encoding. */
  readonly bytes: number;
  /** Copies a record of this shape, value by value in the order of the keys. */
  copy(record: Readonly<Record<string, unknown>>, depth: number): Record<string, unknown>;
}

/**
 * Limits on the cache of object shapes (key lists). An object with many or ever-changing keys is
 * probably used as a map, so its shape is unlikely to recur.
 */
const MAX_KEYS = 32;
const MAX_SHAPES = 1024;

/**
 * Caches the shapes of the objects sent so far, and compiles a copy function for each if the host
 * allows it. This runs for every message, and an object literal is five times as fast as a spread.
 */
export class RecordShapes {
  private readonly copy: Copy;
  private readonly bytesOf: (key: string) => number;
  private readonly byFirstKey = new Map<string, RecordShape[]>();
  private known = 0;
  /** The most recently used shape at each depth, which the next element of a list often shares. */
  private readonly last: (RecordShape | undefined)[] = [];

  constructor(copy: Copy, bytesOf: (key: string) => number) {
    this.copy = copy;
    this.bytesOf = bytesOf;
  }

  /** Returns the shape of an object at nesting level `depth` within a message. */
  of(record: object, depth: number): RecordShape {
    const last = this.last[depth];
    if (last !== undefined && hasKeys(record, last.keys)) return last;
    return (this.last[depth] = this.find(Object.keys(record)));
  }

  private find(keys: readonly string[]): RecordShape {
    const first = keys[0] ?? '';
    const similar = this.byFirstKey.get(first);
    if (similar !== undefined) {
      for (const shape of similar) if (isSame(shape.keys, keys)) return shape;
    }
    const shape = this.make(keys);
    if (keys.length > MAX_KEYS || this.known >= MAX_SHAPES) return shape;
    this.known++;
    this.byFirstKey.set(first, [...(similar ?? []), shape]);
    return shape;
  }

  private make(keys: readonly string[]): RecordShape {
    let hash = keys.length;
    for (const key of keys) hash = Math.imul(hash ^ hashString(key), 0x9e3779b1) ^ (hash >>> 15);
    const bytes = keys.reduce((sum, key) => sum + this.bytesOf(key), 0);
    const isKept = keys.length <= MAX_KEYS && this.known < MAX_SHAPES;
    // In an object literal, the key `__proto__` would set the prototype.
    const canCompile = isKept && !keys.includes('__proto__');
    const copier = (canCompile ? compiled(keys, this.copy) : undefined) ?? this.oneByOne(keys);
    return { keys, hash, bytes, copy: copier };
  }

  private oneByOne(keys: readonly string[]): RecordShape['copy'] {
    return (record, depth) =>
      Object.fromEntries(keys.map((key) => [key, this.copy(record[key], depth)]));
  }
}

/** Compiles a copy function. Returns undefined if the host forbids that, as some web pages do. */
function compiled(keys: readonly string[], copy: Copy): RecordShape['copy'] | undefined {
  const fields = keys.map(
    (key) => `${JSON.stringify(key)}: copy(record[${JSON.stringify(key)}], d)`,
  );
  try {
    // oxlint-disable-next-line typescript/no-implied-eval -- keys are only string literals
    const make = new Function('copy', `return (record, d) => ({ ${fields.join(', ')} });`);
    return (make as (copy: Copy) => RecordShape['copy'])(copy);
  } catch {
    return undefined;
  }
}

function isSame(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Compares an object's keys without `Object.keys`, which would allocate a list for each entry. */
function hasKeys(record: object, keys: readonly string[]): boolean {
  let count = 0;
  for (const key in record) {
    // V8 removes this form of the test from a loop over own keys, but not `Object.hasOwn`.
    if (key !== keys[count++] || !Object.prototype.hasOwnProperty.call(record, key)) return false;
  }
  return count === keys.length;
}
