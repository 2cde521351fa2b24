/**
 * Copies the keys of servers for a user's invariants.
 *
 * An invariant can compare a server's keys with those before the event, so they must be copied
 * before anyone knows whether they will be read. Doing that at every event would make a run with
 * many keys slow. So only the first events of a run copy a large map whole. Later ones copy what
 * the invariants have read so far: the number of keys, some keys by name, or all of them. If an
 * invariant then reads more than was copied, the run is repeated with whole copies.
 *
 * A partial copy is never reused, because `toEqual` and the like do not read an object that they
 * compare with itself, and would miss a change of the keys that were left out.
 */
import { UsageError } from '../judge/usage-error.ts';
import { MissingField } from './lazy-field.ts';
import { STRICT_MAP, strictRecordWith, strictValue } from './strict-values.ts';

/** The keys of a server, or a copy of them. */
export type Entries = ReadonlyMap<string, { readonly version: number; readonly value?: string }>;

/** The number of keys that a run copies or compares although no invariant has asked for them. */
const SPARE_KEYS = 5000;

/** The size up to which a map is always copied whole. Comparing it costs less than a new copy. */
const SMALL_MAP = 16;

const NO_FIELD = new MissingField("the view's entries are not of the form { value, version }");

/** A key of each partial copy. `structuredClone` rejects it, as it does any entry. */
const OMITTED = strictValue({});

/** The facts that a copy has beyond the entries that it contains. */
interface Extent {
  readonly copier: KeyCopier;
  /** The number of the server's keys. */
  readonly size: number;
  /** The keys that were looked up. Undefined if all keys were copied. */
  readonly known: ReadonlySet<string> | undefined;
}

const EXTENT = Symbol('extent');

function extentOf(copy: Entries): Extent {
  return (copy as Entries & { readonly [EXTENT]: Extent })[EXTENT];
}

/** Copies keys for the invariants of one run. */
export class KeyCopier {
  /** True once the run must be repeated with whole copies. */
  hasMissed = false;
  /** True once a copy has left out keys. */
  private isPartial = false;
  private copiesAll: boolean;
  private spareKeys = SPARE_KEYS;
  /** The keys that invariants have read by name. Copies share it, so a new key replaces it. */
  private named: ReadonlySet<string> = new Set();

  constructor(copiesAll: boolean) {
    this.copiesAll = copiesAll;
  }

  /** Returns a copy of `live`, which is `old` if that shows the same. */
  copy(live: Entries, old: Entries | undefined): Entries {
    const isWhole = this.copiesAll || live.size <= SMALL_MAP || (this.spareKeys -= live.size) >= 0;
    if (isWhole && old !== undefined && isWholeCopyOf(old, live)) return old;
    const known = isWhole ? undefined : this.named;
    this.isPartial ||= !isWhole;
    const copy = new Map<unknown, unknown>();
    if (!isWhole) copy.set(OMITTED, undefined);
    for (const key of known ?? live.keys()) {
      const [entry, was] = [live.get(key), old && lookUp(old, key)];
      if (entry !== undefined) copy.set(key, isSameEntry(was, entry) ? was : copyOfEntry(entry));
    }
    Object.defineProperty(copy, EXTENT, { value: { copier: this, size: live.size, known } });
    return Object.freeze(Object.setPrototypeOf(copy, COPY) as Entries);
  }

  /**
   * Notes that an invariant is violated. Partial copies of the same keys are different objects,
   * which may have misled it, so only whole copies can confirm the violation.
   */
  noteViolation(): void {
    this.hasMissed ||= this.isPartial;
  }

  /**
   * Notes that a key is read, or all keys if it is undefined.
   * @throws Error if the copy lacks it
   */
  noteRead(known: Extent['known'], key: string | undefined): void {
    if (key === undefined) this.copiesAll = true;
    else if (!this.copiesAll && !this.named.has(key)) this.named = new Set(this.named).add(key);
    if (known === undefined || (key !== undefined && known.has(key))) return;
    this.hasMissed = true;
    throw new Error('this key was not copied');
  }
}

type Entry = ReturnType<Entries['get']>;

/** Reads an entry of a copy without counting that as an invariant's read. */
function lookUp(copy: Entries, key: string): Entry {
  return Map.prototype.get.call(copy, key) as Entry;
}

function isWholeCopyOf(copy: Entries, live: Entries): boolean {
  const { known, size } = extentOf(copy);
  if (known !== undefined || size !== live.size) return false;
  for (const key of live.keys()) if (!isSameEntry(lookUp(copy, key), live.get(key))) return false;
  return true;
}

function isSameEntry(copy: Entry, live: Entry): boolean {
  if (copy === undefined || live === undefined) return copy === live;
  // A field that the view lacks cannot be read from the copy.
  return (
    (live.version === undefined || copy.version === live.version) &&
    (live.value === undefined || copy.value === live.value)
  );
}

function copyOfEntry({ value, version }: NonNullable<Entry>): unknown {
  return strictRecordWith({}, { value: value ?? NO_FIELD, version: version ?? NO_FIELD });
}

/** Returns a method of a copy that reports what it reads. */
function reading(name: keyof Entries, isOfOneKey: boolean): PropertyDescriptor {
  const method = Reflect.get(Map.prototype, name) as (...args: unknown[]) => unknown;
  return {
    value(this: Entries, ...args: unknown[]): unknown {
      const extent = extentOf(this);
      extent.copier.noteRead(extent.known, isOfOneKey ? String(args[0]) : undefined);
      return method.apply(this, args);
    },
  };
}

const READ_ONLY: PropertyDescriptor = {
  value(): never {
    throw new UsageError('entries cannot be changed; copy them with new Map(entries)');
  },
};

/** The prototype of all copies. */
const COPY = Object.create(STRICT_MAP, {
  size: {
    get(this: Entries): number {
      return extentOf(this).size;
    },
  },
  get: reading('get', true),
  has: reading('has', true),
  keys: reading('keys', false),
  values: reading('values', false),
  entries: reading('entries', false),
  forEach: reading('forEach', false),
  [Symbol.iterator]: reading(Symbol.iterator, false),
  set: READ_ONLY,
  delete: READ_ONLY,
  clear: READ_ONLY,
}) as object;
