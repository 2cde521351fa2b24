/**
 * Builds the frozen values that a user's invariants read. The command checks no types, so reading a
 * misspelt field throws. It would otherwise be undefined, and silently decide a comparison.
 */
import { UsageError } from '../judge/usage-error.ts';
import { LazyField } from './lazy-field.ts';

/** The properties that libraries look up in any object that they compare, print or await. */
const PROBED = /^(then|toJSON|inspect|asymmetricMatch|nodeType|tagName|hasAttribute|[$_@].*)$/;

/**
 * Returns a prototype that has the members of `base`, and calls `onUnknown` for any other name.
 * Only such a name reaches the proxy, so that valid reads stay fast.
 */
export function guardedPrototype(
  base: object,
  onUnknown: (name: string, owner: object) => void,
): object {
  const guard = new Proxy(Object.create(base) as object, {
    get(target, key, owner: object): unknown {
      if (typeof key === 'string' && !(key in target)) onUnknown(key, owner);
      return Reflect.get(target, key, owner);
    },
  });
  return Object.create(guard, Object.getOwnPropertyDescriptors(base)) as object;
}

function unknownField(name: string, valid: string): UsageError {
  return new UsageError(`there is no field "${name}"; use ${valid}`);
}

const RECORD = guardedPrototype(Object.prototype, (name, record) => {
  if (PROBED.test(name)) return;
  throw unknownField(name, `one of: ${Object.getOwnPropertyNames(record).join(', ')}`);
});

const LIST = guardedPrototype(Array.prototype, (name) => {
  // A position outside the array is undefined, as in any array.
  if (!PROBED.test(name) && Number.isNaN(Number(name)))
    throw unknownField(name, 'a position, length or a method of this array');
});

// With a proxy among its prototypes, V8 calls an array `[object Object]`, which breaks `toEqual`.
Object.defineProperty(LIST, Symbol.toStringTag, { value: 'Array' });

/** Makes the instances of a class reject all names but these. That costs nothing per instance. */
export function restrictFields(type: { prototype: object }, names: readonly string[]): void {
  const guarded = guardedPrototype(Object.prototype, (name) => {
    if (!PROBED.test(name)) throw unknownField(name, `one of: ${names.join(', ')}`);
  });
  Object.setPrototypeOf(type.prototype, guarded);
}

/** The prototype of a map of keys. */
export const STRICT_MAP: object = guardedPrototype(Map.prototype, (name) => {
  if (!PROBED.test(name)) throw unknownField(name, 'get(key), size or another member of this Map');
});

/** The key under which a record holds its lazy fields. */
const LAZY = Symbol('lazy fields');

type WithLazyFields = { readonly [LAZY]: Readonly<Record<string, LazyField>> };

/** One getter per name. A new function for each record would make all its fields slow to read. */
const getters = new Map<string, PropertyDescriptor>();

function getterOf(name: string): PropertyDescriptor {
  if (!getters.has(name)) {
    getters.set(name, {
      get(this: WithLazyFields): unknown {
        return this[LAZY][name]!.read(name);
      },
    });
  }
  return getters.get(name)!;
}

/** Freezes an object, and makes it reject unknown fields. */
export function strictRecord<T extends object>(fields: T): Readonly<T> {
  return Object.freeze(Object.setPrototypeOf(fields, RECORD) as T);
}

/**
 * Like {@link strictRecord}, but adds `fields` to `record`. A {@link LazyField} becomes a getter,
 * which is not enumerable, so that printing or comparing the record does not evaluate it.
 */
export function strictRecordWith<T extends object>(
  record: T,
  fields: Readonly<Record<string, unknown>>,
): Readonly<T> {
  let isLazy = false;
  for (const name in fields) {
    const value = fields[name];
    if (value instanceof LazyField) {
      Object.defineProperty(record, name, getterOf(name));
      isLazy = true;
    } else (record as Record<string, unknown>)[name] = value;
  }
  return strictRecord(isLazy ? Object.defineProperty(record, LAZY, { value: fields }) : record);
}

/** Freezes an array, and makes it reject unknown fields. */
export function strictList<T>(items: T[]): readonly T[] {
  return Object.freeze(Object.setPrototypeOf(items, LIST) as T[]);
}
