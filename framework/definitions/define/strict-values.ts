/**
 * Builds the frozen values that a user's invariants read. The command checks no types, so reading a
 * misspelt field throws. It would otherwise be undefined, and silently decide a comparison.
 */
import { UsageError } from '../../common/usage-error.ts';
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

/** The frames of Node's comparisons and of `toHaveProperty`, which test whether a field exists. */
const PROBING = /node:internal\/util\/comparisons|at (internalGetPathValue|getPathInfo) /;

/** @throws UsageError unless a library only asks whether the field exists */
function rejectField(name: string, valid: string): void {
  if (PROBED.test(name)) return;
  const error = new UsageError(`there is no field "${name}"; use ${valid}`);
  if (!PROBING.test(error.stack ?? '')) throw error;
}

/** @param advice is added to the error for a field that the record lacks */
function readField(target: object, key: string | symbol, advice: string = ''): unknown {
  const value = (target as Record<string | symbol, unknown>)[key];
  if (value !== undefined || typeof key !== 'string' || key in target) return value;
  if (!Array.isArray(target))
    rejectField(key, `one of: ${Object.getOwnPropertyNames(target).join(', ')}${advice}`);
  // A position outside the array is undefined, as in any array.
  else if (Number.isNaN(Number(key)))
    rejectField(key, 'a position, length or a method of this array');
  return undefined;
}

/**
 * Guards a record or an array. Unlike a guarded prototype, a proxy leaves the value equal to a
 * plain one for Node's `deepStrictEqual`, which compares prototypes.
 */
type Guard = ProxyHandler<object>;

const STRICT: Guard = { get: (target, key) => readField(target, key) };

/** Returns a guard for a record whose fields are optional, and all among `names`. */
export function optionalFields(names: readonly string[]): Guard {
  return {
    get(target, key) {
      if (typeof key === 'string' && !(key in target) && !names.includes(key))
        rejectField(key, `one of: ${names.join(', ')}`);
      return (target as Record<string | symbol, unknown>)[key];
    },
  };
}

const VIEW_ADVICE =
  ". To read a field of view() as node.view.NAME, give the invariant the option { view: ['NAME'] }";

/** Guards the state of a node that has a `view()`, and the copy of that view. */
export const WITH_VIEW: Guard = { get: (target, key) => readField(target, key, VIEW_ADVICE) };

const MAP_GUARD = guardedPrototype(Map.prototype, (name) =>
  rejectField(name, 'get(key), size or another member of this Map'),
);

const READ_ONLY: PropertyDescriptor = {
  value(): never {
    throw new UsageError('entries cannot be changed; copy them with new Map(entries)');
  },
};

const STRICT_MAP = Object.create(MAP_GUARD, {
  set: READ_ONLY,
  delete: READ_ONLY,
  clear: READ_ONLY,
}) as object;

/** Like {@link strictValue}, for a map. A proxy of a map would not be a map. */
export function strictMap<K, V>(map: Map<K, V>): ReadonlyMap<K, V> {
  return Object.freeze(Object.setPrototypeOf(map, STRICT_MAP) as Map<K, V>);
}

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

/** Returns a view of a record that rejects unknown fields, and reports each name that is read. */
export function watchedRecord<T extends object>(record: T, onRead: (name: unknown) => void): T {
  const get: Guard['get'] = (target, key) => (onRead(key), readField(target, key));
  return new Proxy<T>(record, { get });
}

/** Freezes an object or an array, and returns a view of it that rejects unknown fields. */
export function strictValue<T extends object>(value: T, guard: Guard = STRICT): Readonly<T> {
  return new Proxy<Readonly<T>>(Object.freeze(value), guard);
}

const origins = new WeakMap<object, readonly unknown[]>();

/** Like {@link strictValue}, for the first items of a list that only ever grows at its end. */
export function strictPrefix<T>(growing: readonly T[], length: number): readonly T[] {
  const prefix = strictValue(growing.slice(0, length));
  origins.set(prefix, growing);
  return prefix;
}

/** Returns the growing list of a result of {@link strictPrefix}, and otherwise undefined. */
export function growingListOf(value: unknown): readonly unknown[] | undefined {
  return origins.get(value as object);
}

/**
 * Like {@link strictValue}, but adds `fields` to `record`. A {@link LazyField} becomes a getter,
 * which is not enumerable, so that printing or comparing the record does not evaluate it.
 */
export function strictRecordWith<T extends object>(
  record: T,
  fields: Readonly<Record<string, unknown>>,
  guard: Guard = STRICT,
): Readonly<T> {
  let isLazy = false;
  for (const name in fields) {
    const value = fields[name];
    if (value instanceof LazyField) {
      Object.defineProperty(record, name, getterOf(name));
      isLazy = true;
    } else (record as Record<string, unknown>)[name] = value;
  }
  if (isLazy) Object.defineProperty(record, LAZY, { value: fields });
  return strictValue(record, guard);
}
