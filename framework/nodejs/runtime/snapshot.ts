/** Finds and undoes changes to the objects that all simulated processes of a thread share. */

/** A property that differs from the snapshot. A descriptor is undefined if there is no property. */
export interface Change {
  /** The property's name in source code, such as `http.Agent.prototype.addRequest`. */
  readonly path: string;
  readonly object: object;
  readonly key: PropertyKey;
  readonly before: PropertyDescriptor | undefined;
  readonly after: PropertyDescriptor | undefined;
}

interface Watched {
  readonly path: string;
  readonly object: object;
  readonly keys: PropertyKey[];
  readonly properties: PropertyDescriptor[];
  readonly isExtensible: boolean;
}

// Programs may replace builtins, so this file uses only saved functions and indexed loops.
const { ownKeys, getOwnPropertyDescriptor, defineProperty, deleteProperty } = Reflect;
const { getPrototypeOf, setPrototypeOf, isExtensible } = Reflect;
const { is } = Object;

/** The key under which an object's prototype is recorded, as if it were the last property. */
const PROTOTYPE = '[[Prototype]]';

function keysOf(object: object): PropertyKey[] {
  const keys = ownKeys(object);
  keys[keys.length] = PROTOTYPE;
  return keys;
}

export function propertyOf(object: object, key: PropertyKey): PropertyDescriptor | undefined {
  return key === PROTOTYPE
    ? { value: getPrototypeOf(object) }
    : getOwnPropertyDescriptor(object, key);
}

/** Sets or removes a property. Returns false if the object does not allow that. */
export function setProperty(
  { object, key }: Change,
  property: PropertyDescriptor | undefined,
): boolean {
  if (key === PROTOTYPE) return setPrototypeOf(object, property!.value as object | null);
  return property === undefined
    ? deleteProperty(object, key)
    : defineProperty(object, key, property);
}

const isObject = (value: unknown): value is object =>
  typeof value === 'function' || (typeof value === 'object' && value !== null);

/** The own properties of a set of objects. */
export class Snapshot {
  private readonly watched: Watched[] = [];
  private readonly known = new Set<unknown>();
  private readonly isExpected: (change: Change) => boolean;

  /** @param isExpected returns true for a difference that the simulator itself has made */
  constructor(isExpected: (change: Change) => boolean) {
    this.isExpected = isExpected;
  }

  has(object: unknown): boolean {
    return this.known.has(object);
  }

  /**
   * Adds an object and its prototypes.
   * @param depth the number of levels of members to add
   */
  watch(path: string, object: unknown, depth: number): void {
    if (!isObject(object) || this.known.has(object)) return;
    this.known.add(object);
    const keys = keysOf(object);
    const properties = keys.map((key) => propertyOf(object, key)!);
    this.watched.push({ path, object, keys, properties, isExtensible: isExtensible(object) });
    for (const [i, key] of keys.entries()) {
      const value: unknown = properties[i]!.value;
      if (key === 'prototype') this.watch(`${path}.prototype`, value, 0);
      else if (depth > 0 && key !== PROTOTYPE)
        this.watch(`${path}.${String(key)}`, value, depth - 1);
    }
    const parent = getPrototypeOf(object);
    const name: unknown = parent?.constructor?.name;
    this.watch(typeof parent === 'function' ? parent.name : `${String(name)}.prototype`, parent, 0);
  }

  /** Returns the differences from the snapshot, and the names of objects that have been frozen. */
  compare(): { changes: Change[]; frozen: string[] } {
    const changes: Change[] = [];
    const frozen: string[] = [];
    for (let i = 0; i < this.watched.length; i++) {
      const entry = this.watched[i]!;
      const { object, keys, properties } = entry;
      if (entry.isExtensible && !isExtensible(object)) frozen[frozen.length] = entry.path;
      const now = keysOf(object);
      let hasSameKeys = now.length === keys.length;
      for (let k = 0; k < keys.length; k++) {
        const key = keys[k]!;
        const before = properties[k]!;
        hasSameKeys &&= now[k] === key;
        const after = propertyOf(object, key);
        const isSame =
          after !== undefined &&
          is(after.value, before.value) &&
          after.get === before.get &&
          after.set === before.set &&
          after.writable === before.writable;
        if (!isSame) this.add(changes, entry, key, before);
      }
      if (hasSameKeys) continue;
      for (let k = 0; k < now.length; k++) {
        if (!keys.includes(now[k]!)) this.add(changes, entry, now[k]!, undefined);
      }
    }
    return { changes, frozen };
  }

  /** Makes the present state of the changed properties the snapshot's. */
  accept(changes: readonly Change[]): void {
    for (const { object, key, after } of changes) {
      const { keys, properties } = this.watched.find((entry) => entry.object === object)!;
      const at = keys.includes(key) ? keys.indexOf(key) : keys.length;
      keys.splice(at, 1, ...(after ? [key] : []));
      properties.splice(at, 1, ...(after ? [after] : []));
    }
  }

  private add(
    changes: Change[],
    { path, object }: Watched,
    key: PropertyKey,
    before: PropertyDescriptor | undefined,
  ): void {
    const after = propertyOf(object, key);
    const change = { path: `${path}.${String(key)}`, object, key, before, after };
    if (!this.isExpected(change)) changes[changes.length] = change;
  }
}
