/** Formats a value for a recording, without running a getter, a proxy's trap or `toString`. */
import { types } from '../introspection.ts';

/** An object's text is cut after the entry that passes this many characters. */
const WIDTH = 110;
const STRING_MAX = 80;
const DEPTH_MAX = 3;

/** An object with more keys than this has its first keys listed only once. */
const KEYS_MAX = 100;

/** Stands for a value that cannot be read without running the user's code. */
export const UNREADABLE: unique symbol = Symbol('unreadable');

export function valueText(value: unknown, room: number = WIDTH, depth: number = 0): string {
  switch (typeof value) {
    case 'string':
      return stringText(value);
    case 'function':
      return 'function';
    case 'object':
      return value === null ? 'null' : objectText(value, room, depth);
    case 'symbol':
      return value === UNREADABLE ? '?' : String(value);
    case 'bigint':
      return `${value}n`;
    case 'boolean':
    case 'number':
    case 'undefined':
      return String(value);
  }
}

/** Returns the value of a property, or {@link UNREADABLE} if it has a getter or a proxy. */
export function propertyValue(object: unknown, key: unknown): unknown {
  // Reading an error's stack calls `Error.prepareStackTrace`.
  if (Object(key) === key || (key === 'stack' && types.isNativeError(object))) return UNREADABLE;
  for (let at = object; Object(at) === at; at = Object.getPrototypeOf(at)) {
    if (types.isProxy(at)) return UNREADABLE;
    const property = Object.getOwnPropertyDescriptor(at, key as PropertyKey);
    if (property !== undefined) return 'value' in property ? property.value : UNREADABLE;
  }
  return undefined;
}

/**
 * Keeps one end of a long string, because two ends of an encoded value would read as one item. A
 * value that grows changes at its end, but JSON is recognized by its start.
 */
function stringText(text: string): string {
  if (text.length <= STRING_MAX) return JSON.stringify(text);
  const isJson = /^[[{]/.test(text);
  const part = isJson ? `${text.slice(0, STRING_MAX)}…` : `…${text.slice(-STRING_MAX)}`;
  return `${JSON.stringify(part)} (${text.length} characters)`;
}

function objectText(object: object, room: number, depth: number): string {
  if (types.isProxy(object)) return 'Proxy';
  const isShallow = depth >= DEPTH_MAX || room <= 0;
  const own = (key: string | number, left: number): string => {
    const property = Object.getOwnPropertyDescriptor(object, key);
    return valueText(property?.get ? UNREADABLE : property?.value, left, depth + 1);
  };
  if (Array.isArray(object)) {
    // A log or a queue changes at its end, so the last elements are kept.
    let [text, left] = ['', object.length];
    const width = isShallow ? 0 : room;
    while (left > 0 && text.length < width) {
      text = own(--left, room - text.length) + (text === '' ? '' : `, ${text}`);
    }
    return left === 0 ? `[${text}]` : `[…${left} more${text === '' ? '' : ', '}${text}]`;
  }
  const prototype = Object.getPrototypeOf(object) as object | null;
  if (prototype === Object.prototype || prototype === null) {
    if (isShallow) return '{…}';
    return `{${listed(keysOf(object), room, (key, left) => `${key}: ${own(key, left)}`)}}`;
  }
  const inner = (value: unknown, left: number): string => valueText(value, left, depth + 1);
  if (types.isMap(object)) {
    const entry = ([key, value]: unknown[], left: number): string =>
      `${inner(key, left)} => ${inner(value, left)}`;
    return `Map {${listed(Map.prototype.entries.call(object), isShallow ? 0 : room, entry)}}`;
  }
  if (types.isSet(object)) {
    return `Set {${listed(Set.prototype.values.call(object), isShallow ? 0 : room, inner)}}`;
  }
  const name = classOf(prototype);
  return types.isNativeError(object) ? `${name} ${own('message', room)}` : `${name} {…}`;
}

const firstKeys = new WeakMap<object, readonly string[]>();

/** Listing an object's keys takes time in proportion to their number, even if few are shown. */
function keysOf(object: object): readonly string[] {
  const known = firstKeys.get(object);
  if (known?.every((key) => Object.hasOwn(object, key))) return known;
  const keys = Object.keys(object);
  if (keys.length > KEYS_MAX) firstKeys.set(object, keys.slice(0, KEYS_MAX / 4));
  return keys;
}

function listed<T>(
  items: Iterable<T>,
  room: number,
  textOf: (item: T, left: number) => string,
): string {
  let text = '';
  for (const item of items) {
    const separator = text === '' ? '' : ', ';
    if (text.length >= room) return `${text}${separator}…`;
    text += separator + textOf(item, room - text.length);
  }
  return text;
}

/** Returns true for a promise whose `then` runs none of the user's code. */
export function isPlainPromise(value: unknown): value is Promise<unknown> {
  if (!types.isPromise(value) || Object.hasOwn(value, 'constructor')) return false;
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype !== null && classOf(prototype) === 'Promise';
}

function classOf(prototype: object): string {
  if (types.isProxy(prototype)) return 'object';
  const maker: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  if (typeof maker !== 'function' || types.isProxy(maker)) return 'object';
  const name: unknown = Object.getOwnPropertyDescriptor(maker, 'name')?.value;
  return typeof name === 'string' && name !== '' ? name.replace(/^_|(?<=[a-z])\d$/g, '') : 'object';
}
