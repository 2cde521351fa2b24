/**
 * Shorter strings are not copied, because the fixed cost of calling TextEncoder outweighs the gain.
 */
const MIN_LENGTH = 48;
/** Longer strings are not converted, so that the shared buffer stays small. */
const MAX_LENGTH = 1 << 18;

/** The part of the Encoding standard that is used here. Node.js and browsers both provide it. */
declare const TextEncoder: new () => {
  encodeInto(text: string, bytes: Uint8Array): { read: number; written: number };
};

const encoder = new TextEncoder();
// Bind the method at load time, in case code under test later replaces it on the prototype.
const encodeInto = encoder.encodeInto.bind(encoder);
const bytes = new Uint8Array(MAX_LENGTH);
const view = new DataView(bytes.buffer);

/**
 * Copies an ASCII string into a shared buffer, for hashing. Reading the buffer is about three times
 * as fast as `charCodeAt`, which must unwrap a concatenated string again for every character.
 * @returns a view whose first `text.length` bytes are the string, and which is valid until the next
 *   call. Undefined if the string is not ASCII, or is too short or too long to be worth copying
 */
export function asciiBytes(text: string): DataView | undefined {
  const { length } = text;
  if (length < MIN_LENGTH || length > MAX_LENGTH) return undefined;
  const { read, written } = encodeInto(text, bytes);
  return read === length && written === length ? view : undefined;
}
