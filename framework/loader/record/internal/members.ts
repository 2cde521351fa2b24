/** Reads the members of the user's objects, without calling a getter or a proxy's trap. */
import { classOf, types, UNREADABLE } from '../../../common/introspection.ts';
import type { StateObject } from '../../../definitions/recording/state-log.ts';

type Kind = StateObject['kind'];

/** Stands for the value of a key that an object does not have. */
export const ABSENT: unique symbol = Symbol('absent');

/** Only this many members of one object are followed. */
export const MEMBERS_MAX = 20_000;

/** Returns the name of an instance's class, or `''` for a plain object. */
export function classNameOf(object: object): string {
  const prototype = Object.getPrototypeOf(object) as object | null;
  const name = prototype === null ? 'Object' : classOf(prototype);
  return name === 'Object' ? '' : name;
}

/**
 * An instance or an object with methods is opaque unless it is the user's, because Faultlab's own
 * objects lead to the whole simulated world.
 */
export function kindOf(object: object, isOwn: boolean): Kind {
  if (types.isProxy(object) || Error.isError(object)) return 'opaque';
  if (Array.isArray(object)) return 'list';
  if (types.isMap(object)) return 'map';
  if (types.isSet(object)) return 'set';
  const isMethod = (key: string): boolean => typeof memberOf('object', object, key) === 'function';
  return isOwn || (classNameOf(object) === '' && !Object.keys(object).some(isMethod))
    ? 'object'
    : 'opaque';
}

/** Returns the keys of an object, a map or a set. */
export function keysOf(kind: Kind, object: object): unknown[] {
  if (kind === 'object') return Object.keys(object);
  return [...(kind === 'map' ? Map : Set).prototype.keys.call(object as never)];
}

/** Returns the value of a key, or {@link ABSENT}. A member of a set is its own value. */
export function memberOf(kind: Kind, object: object, key: unknown): unknown {
  if (kind === 'set') return Set.prototype.has.call(object, key) ? key : ABSENT;
  if (kind === 'map')
    return Map.prototype.has.call(object, key) ? Map.prototype.get.call(object, key) : ABSENT;
  const property = Object.getOwnPropertyDescriptor(object, key as PropertyKey);
  if (property === undefined) return kind === 'list' ? undefined : ABSENT;
  return 'value' in property ? property.value : UNREADABLE;
}
