import type { Bytes } from './node-instance.ts';

/**
 * Encodes a Raft command as a string whose first letter gives its type: `s` for a string, `i` for
 * an integer and `j` for JSON. shims/host/command.go decodes it.
 */
export function encodeCommand(command: unknown): string {
  if (typeof command === 'string') return `s${command}`;
  return Number.isSafeInteger(command) ? `i${String(command)}` : `j${JSON.stringify(command)}`;
}

export function decodeCommand(text: string): unknown {
  const content = text.slice(1);
  if (text.startsWith('s')) return content;
  return text.startsWith('i') ? Number(content) : JSON.parse(content);
}

/** Encodes a string as UTF-8. */
export function utf8(text: string): Bytes {
  return isAscii(text) ? text : Buffer.from(text).toString('latin1');
}

export function decodeUtf8(bytes: Bytes): string {
  return isAscii(bytes) ? bytes : Buffer.from(bytes, 'latin1').toString();
}

function isAscii(text: string): boolean {
  // oxlint-disable-next-line no-control-regex -- all of ASCII is meant
  return !/[^\0-\x7f]/.test(text);
}

/** Adding this to a 32-bit word adds 0x100 to both of the UTF-16 code units that it holds. */
const SHIFT_PAIR = 0x0100_0100;

/** A buffer that {@link storable} reuses, because allocating one costs more than most calls. */
const scratch = new Uint32Array(1 << 16);
const scratchBytes = Buffer.from(scratch.buffer);

/**
 * Converts bytes to a string of the same length for the simulated disk. Saved traces are JSON,
 * which needs six characters for most small bytes, so each byte is moved to the range from U+0100.
 * The low byte of each character is unchanged, so the result can still be used as {@link Bytes}.
 */
export function storable(bytes: Bytes): string {
  const pairs = (bytes.length + 1) >> 1;
  const words = pairs <= scratch.length ? scratch : new Uint32Array(pairs);
  const buffer = words === scratch ? scratchBytes : Buffer.from(words.buffer);
  const size = buffer.write(bytes, 'utf16le');
  for (let i = 0; i < pairs; i++) words[i]! |= SHIFT_PAIR;
  return buffer.toString('utf16le', 0, size);
}

/** Converts an exported name of Go to the name in TypeScript: `VoteGranted` to `voteGranted`. */
export const lowerFirst: (name: string) => string = memoized(
  (name) => name.charAt(0).toLowerCase() + name.slice(1),
);

/** Returns a copy of a Go struct whose fields have their names in TypeScript. */
export function withLowerNames(struct: object): Record<string, unknown> {
  const copy: Record<string, unknown> = {};
  for (const name of Object.keys(struct)) copy[lowerFirst(name)] = struct[name as keyof object];
  return copy;
}

/**
 * Caches a conversion of the names in a program, which recur in every message. V8 would have to
 * hash each newly built string before it could serve as a key.
 */
export function memoized<T>(convert: (name: string) => T): (name: string) => T {
  const results = new Map<string, T>();
  return (name) => {
    let result = results.get(name);
    if (result === undefined) results.set(name, (result = convert(name)));
    return result;
  };
}
