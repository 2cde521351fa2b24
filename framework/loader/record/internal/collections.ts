/** Classifies the calls of built-in collections by the receiver's actual type and method. */
import { propertyValue, types } from '../../../common/introspection.ts';

/**
 * - `lookup` reads, and `entry` writes, the entry whose key is the first argument.
 * - `append` adds elements to the end of an array.
 * - `rearrange` can change any element.
 * - `assign` is `Object.assign`.
 */
export type Access = 'lookup' | 'entry' | 'append' | 'rearrange' | 'assign';

const KEYED = new Map<unknown, Access>([
  ['get', 'lookup'],
  ['has', 'lookup'],
  ['set', 'entry'],
  ['getOrInsert', 'entry'],
  ['getOrInsertComputed', 'entry'],
  ['add', 'entry'],
  ['delete', 'entry'],
  ['clear', 'rearrange'],
]);

const REARRANGING = ['pop', 'shift', 'unshift', 'splice', 'sort', 'reverse', 'fill', 'copyWithin'];

const INDEXED = new Map<unknown, Access>([
  ['push', 'append'],
  ...REARRANGING.map((method) => [method, 'rearrange'] as const),
]);

/** Returns how a call accesses its receiver, or undefined if it is no such built-in call. */
export function accessOf(receiver: unknown, method: string | undefined): Access | undefined {
  if (method === 'assign') return receiver === Object ? 'assign' : undefined;
  if (INDEXED.has(method)) return isPlainArray(receiver) ? INDEXED.get(method) : undefined;
  const isKeyed = KEYED.has(method) && (types.isMap(receiver) || types.isSet(receiver));
  return isKeyed ? KEYED.get(method) : undefined;
}

/** Returns true if a call of `getOrInsert` or `getOrInsertComputed` will only read the entry. */
export function findsEntry(receiver: unknown, method: string | undefined, key: unknown): boolean {
  const isInserting = method?.startsWith('getOrInsert') === true && types.isMap(receiver);
  return isInserting && Map.prototype.has.call(receiver, key);
}

/** Matches the methods of an array that call their argument with each element in order. */
const VISITING = /^(every|some|find|findIndex|filter|map|flatMap|forEach)$/;

/** Returns the element with which a method of an array calls its argument after `count` calls. */
export function visitedElement(
  receiver: unknown,
  method: string | undefined,
  count: number,
): unknown {
  return isPlainArray(receiver) && VISITING.test(method ?? '')
    ? propertyValue(receiver, count)
    : undefined;
}

export function isPlainArray(value: unknown): value is unknown[] {
  return typeof value === 'object' && !types.isProxy(value) && Array.isArray(value);
}

/** Returns a Map's value for a key, whether a Set has the key, or an object's property. */
export function entryOf(collection: unknown, key: unknown): unknown {
  if (types.isMap(collection)) return Map.prototype.get.call(collection, key);
  if (types.isSet(collection)) return Set.prototype.has.call(collection, key);
  return propertyValue(collection, key);
}

/** Returns the keys that a call is about to write. */
export function keysWritten(access: Access, target: unknown, args: readonly unknown[]): unknown[] {
  if (access === 'append') return args.map((_, i) => (target as unknown[]).length + i);
  if (access !== 'assign') return access === 'entry' ? [args[0]] : [];
  return args.slice(1).flatMap((one) => (types.isProxy(one) ? [] : Object.keys(one ?? {})));
}

/** Returns a name such as `rows["x"]` or `seen.has(3)`. */
export function entryName(name: string, collection: unknown, keyText: string): string {
  return types.isSet(collection) ? `${name}.has(${keyText})` : `${name}[${keyText}]`;
}
