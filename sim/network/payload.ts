import { FNV_PRIME, FNV_START, hashAscii } from '../kernel/digest.ts';
import { RecordShapes } from './record-shape.ts';

/** The content of a message in transit: a private copy of the value, with its size and hash. */
export interface Payload {
  readonly value: unknown;
  /** Size in bytes under the canonical encoding (see {@link pack}). */
  readonly bytes: number;
  /** 32-bit hash of the canonical encoding. */
  readonly hash: number;
}

/** A payload nested deeper than this is assumed to contain a cycle. */
const MAX_DEPTH = 64;
const TOO_DEEP = new Error('too deep');

const float = new Float64Array(1);
const floatWords = new Uint32Array(float.buffer);

// Size and hash accumulated by the current `pack` call, which is synchronous and never nests.
let bytes = 0;
let hash = 0;

/**
 * Copies a value for sending, so that the receiver cannot see later changes by the sender, and
 * computes its size and hash in the same pass.
 *
 * Sizes follow a canonical encoding of one tag byte plus the content. Integers take 1-9 bytes,
 * other numbers 8, and strings their UTF-8 length plus a length byte. Objects take their keys and
 * values in insertion order.
 *
 * This runs for every message, and structuredClone alone would take six times as long.
 * @throws TypeError for values that cannot be sent: functions, symbols, class instances, cycles
 */
export function pack(value: unknown): Payload {
  bytes = 0;
  hash = 0x2545f491;
  try {
    const copied = copy(value, 0);
    return { value: copied, bytes, hash };
  } catch (error) {
    // Create the error here, because a stack trace from 64 levels down would not reach the sender.
    if (error === TOO_DEEP)
      throw new TypeError(`a message is nested deeper than ${MAX_DEPTH}`, { cause: error });
    throw error;
  }
}

const copies = new WeakMap<Payload, unknown>();

/**
 * Returns a copy of the content for the trace, which the receiver cannot mutate. Cached per
 * message.
 */
export function recorded(payload: Payload): unknown {
  if (!copies.has(payload)) copies.set(payload, pack(payload.value).value);
  return copies.get(payload);
}

/** Returns an independent copy of a payload, for a duplicated message. */
export function repacked({ value, bytes: size, hash: known }: Payload): Payload {
  return { value: pack(value).value, bytes: size, hash: known };
}

/** Returns the payload with `extraBytes` of simulated size added. */
export function weighted(payload: Payload, extraBytes: number): Payload {
  if (extraBytes === 0) return payload;
  const { value, bytes: size, hash: known } = payload;
  return { value, bytes: size + extraBytes, hash: Math.imul(known ^ extraBytes, 0x9e3779b1) };
}

function copy(value: unknown, depth: number): unknown {
  bytes++;
  // A chain of `typeof` tests is faster than a switch, which would materialise the type name.
  if (typeof value === 'number') copyNumber(value);
  else if (typeof value === 'string') copyString(value);
  else if (value === null) fold(6);
  else if (typeof value === 'object') return copyObject(value, depth);
  else if (typeof value === 'boolean') fold(value ? 3 : 4);
  else if (value === undefined) fold(5);
  else if (typeof value === 'bigint') {
    fold(7);
    copyString(value.toString());
  } else throw new TypeError(`a message cannot carry a ${typeof value}`);
  return value;
}

function fold(word: number): void {
  hash = Math.imul(hash ^ word, 0x9e3779b1);
  hash ^= hash >>> 15;
}

/**
 * Adds a small integer, the most common kind of value, to the hash in a single round. No type tag
 * is hashed, because no other type uses this multiplier.
 */
function foldSmall(word: number): void {
  hash = Math.imul(hash ^ word, 0x85ebca6b);
  hash ^= hash >>> 15;
}

function copyNumber(value: number): void {
  const small = value | 0;
  if (small === value && (small !== 0 || 1 / value > 0)) {
    foldSmall(small);
    bytes += small >= 0 && small < 128 ? 1 : 4;
    return;
  }
  if (Number.isNaN(value)) {
    // Hash NaN as a constant, because its bit pattern depends on the platform.
    fold(11);
    bytes += 8;
    return;
  }
  float[0] = value;
  fold(2);
  fold(floatWords[0] as number);
  fold(floatWords[1] as number);
  bytes += 8;
}

/**
 * The size and hash of the most recent string of at least this length are cached, because a long
 * string is often sent several times in a row.
 */
const LONG = 256;
/**
 * The cached long string. `longWide` is its UTF-8 size minus its length, and `longMixed` is its
 * hash.
 */
let longText = '';
let longWide = 0;
let longMixed = 0;

/** Computes a string's size and hash in one pass. Strings make up most of a typical message. */
function copyString(value: string): void {
  const { length } = value;
  let wide = 0;
  let mixed = FNV_START;
  if (length >= LONG && value === longText) {
    wide = longWide;
    mixed = longMixed;
  } else {
    const ascii = hashAscii(value);
    if (ascii !== undefined) mixed = ascii;
    else {
      for (let i = 0; i < length; i++) {
        const code = value.charCodeAt(i);
        mixed = Math.imul(mixed ^ code, FNV_PRIME);
        if (code >= 0x80) wide += extraBytes(code);
      }
    }
    if (length >= LONG) [longText, longWide, longMixed] = [value, wide, mixed];
  }
  bytes += 1 + length + wide;
  fold(mixed);
  fold(length);
}

/**
 * Returns the extra UTF-8 bytes for a non-ASCII code unit. A surrogate pair takes four in total.
 */
function extraBytes(code: number): number {
  return code < 0x800 || (code >= 0xd800 && code <= 0xdfff) ? 1 : 2;
}

function utf8Length(text: string): number {
  let length = text.length;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 0x80) length += extraBytes(code);
  }
  return length;
}

function copyObject(value: object, depth: number): unknown {
  if (depth >= MAX_DEPTH) throw TOO_DEEP;
  if (Array.isArray(value)) {
    fold(8);
    fold(value.length);
    const result: unknown[] = [];
    for (let i = 0; i < value.length; i++) result.push(copy(value[i], depth + 1));
    return result;
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return copyRecord(value, depth);
  if (value instanceof Uint8Array) {
    fold(9);
    fold(value.length);
    for (let i = 0; i < value.length; i++) fold(value[i] as number);
    bytes += value.length;
    // Do not use slice(), because Buffer.slice() shares memory with the original.
    return new Uint8Array(value);
  }
  // Accept plain objects from another realm, whose prototype has no prototype itself.
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    const name = (value as { constructor?: { name?: string } }).constructor?.name ?? 'object';
    const advice =
      name === 'Promise' ? 'await it, and send its result' : 'send a plain object instead';
    throw new TypeError(`a message cannot carry a ${name}; ${advice}`);
  }
  return copyRecord(value, depth);
}

/** Returns true if a value still has the content with which it was packed. */
export function isUnchanged(value: unknown, packed: Payload): boolean {
  try {
    const now = pack(value);
    return weighted(now, packed.bytes - now.bytes).hash === packed.hash;
  } catch {
    return false;
  }
}

function copyRecord(value: object, depth: number): Record<string, unknown> {
  const shape = shapes.of(value, depth);
  fold(shape.hash);
  // One extra byte marks the end of the record.
  bytes += shape.bytes + 1;
  return shape.copy(value as Record<string, unknown>, depth + 1);
}

const shapes = new RecordShapes(copy, (key) => 1 + utf8Length(key));
