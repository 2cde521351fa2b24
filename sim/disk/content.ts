import { hashString } from '../kernel/digest.ts';

/** The content of a file: either a string or bytes. Only {@link withBytesAt} mutates it. */
export type Content = string | Uint8Array;

/** Returns a copy of `content`. Throws a TypeError if it is not a string or a Uint8Array. */
export function copyOf(content: Content): Content {
  if (typeof content === 'string') return content;
  if (!(content instanceof Uint8Array)) {
    throw new TypeError(`file content must be a string or a Uint8Array, got ${typeof content}`);
  }
  // Do not use slice(), because Buffer.slice() shares memory with the original.
  return new Uint8Array(content);
}

/** A trace has only the size of a write that is longer than this. */
const MAX_TRACED_LENGTH = 4096;

/** Returns content as text for a trace, or undefined if it is long or binary. */
export function tracedText(content: Content): string | undefined {
  if (content.length > MAX_TRACED_LENGTH) return undefined;
  const text = typeof content === 'string' ? content : String.fromCharCode(...content);
  // Bytes count as text only if they are ASCII, so that a file's size is the length of its text.
  const binary = typeof content === 'string' ? /\0/ : /[^\t\n\r -~]/;
  return binary.test(text) ? undefined : text;
}

export function isSameType(a: Content, b: Content): boolean {
  return typeof a === typeof b;
}

/** Returns empty content of the same type (string or bytes). */
export function emptied(content: Content): Content {
  return typeof content === 'string' ? '' : new Uint8Array(0);
}

/**
 * Concatenates two contents. If their types differ, returns only `tail`, because a file cannot mix
 * strings and bytes.
 */
export function joined(head: Content, tail: Content): Content {
  if (typeof head === 'string' || typeof tail === 'string') {
    return typeof head === 'string' && typeof tail === 'string' ? head + tail : tail;
  }
  const both = new Uint8Array(head.length + tail.length);
  both.set(head);
  both.set(tail, head.length);
  return both;
}

/**
 * Returns `content` with `data` at `offset`. A gap is filled with zeros.
 * @param inPlace true to reuse the memory of `content`, which must be a result of this function.
 *   The cost then does not depend on the size of `content`, except when that memory is doubled.
 */
export function withBytesAt(
  content: Uint8Array,
  data: Uint8Array,
  offset: number,
  inPlace: boolean,
): Uint8Array {
  const length = Math.max(content.length, offset + data.length);
  const fits = inPlace && length <= content.buffer.byteLength;
  const memory = fits ? content.buffer : new ArrayBuffer(inPlace ? 2 * length : length);
  const result = new Uint8Array(memory, 0, length);
  if (!fits) result.set(content);
  result.set(data, offset);
  return result;
}

/** Returns the first `length` bytes or characters. */
export function cutTo(content: Content, length: number): Content {
  return content.slice(0, length);
}

/** The offset of a range's first byte or character, and the offset after its last one. */
export type Range = readonly [from: number, to: number];

/** Returns a copy of `content` with zeros in the given ranges, which must be in order. */
export function withZeros(content: Content, ranges: readonly Range[]): Content {
  if (typeof content !== 'string')
    return ranges.reduce((bytes, [from, to]) => bytes.fill(0, from, to), new Uint8Array(content));
  let text = '';
  for (const [from, to] of ranges)
    text += content.slice(text.length, from) + '\0'.repeat(to - from);
  return text + content.slice(text.length);
}

/** Returns `content` with the given length. Zeros are added if it is shorter. */
export function resized(content: Content, length: number): Content {
  if (typeof content === 'string') return content.slice(0, length).padEnd(length, '\0');
  const bytes = new Uint8Array(length);
  bytes.set(content.subarray(0, length));
  return bytes;
}

/** Splits a range of a file at the boundaries of its blocks. */
export function blocksOf([from, to]: Range, blockBytes: number): Range[] {
  const blocks: Range[] = [];
  for (let at = from; at < to; at = blocks.at(-1)![1])
    blocks.push([at, Math.min(to, at - (at % blockBytes) + blockBytes)]);
  return blocks;
}

/** Number of bits that can be flipped per character or byte. Seven keeps ASCII text ASCII. */
const BITS = { text: 7, bytes: 8 };

/** Returns the number of bit positions that {@link withFlippedBit} accepts. */
export function bitsOf(content: Content): number {
  return content.length * (typeof content === 'string' ? BITS.text : BITS.bytes);
}

/** Returns a copy of `content` with the given bit inverted. */
export function withFlippedBit(content: Content, bit: number): Content {
  if (typeof content === 'string') {
    const at = Math.floor(bit / BITS.text);
    const rotten = content.charCodeAt(at) ^ (1 << (bit % BITS.text));
    return content.slice(0, at) + String.fromCharCode(rotten) + content.slice(at + 1);
  }
  const copy = new Uint8Array(content);
  const at = Math.floor(bit / BITS.bytes);
  copy[at] = (copy[at] as number) ^ (1 << (bit % BITS.bytes));
  return copy;
}

export function isEqual(a: Content, b: Content): boolean {
  if (a === b) return true;
  if (typeof a === 'string' || typeof b === 'string' || a.length !== b.length) return false;
  return a.every((byte, i) => byte === b[i]);
}

export function hashContent(content: Content): number {
  if (typeof content === 'string') return hashString(content);
  let hash = ~content.length;
  // An indexed loop is several times faster than an iterator.
  for (let i = 0; i < content.length; i++) hash = Math.imul(hash ^ content[i]!, 0x01000193);
  return hash;
}
