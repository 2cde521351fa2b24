/** Validates and converts the arguments of `node:fs`, with the errors that Node.js throws. */
import { constants } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { types } from 'node:util';
import {
  argumentError,
  codedError,
  rangeError,
  requireType,
  validInteger,
} from '../runtime/errors.ts';
import { validSignal, valueError } from '../runtime/errors.ts';

/** The flags of `open` on Linux. Those of the host would make a run depend on its system. */
export const OPEN_FLAGS = {
  O_RDONLY: 0,
  O_WRONLY: 1,
  O_RDWR: 2,
  O_CREAT: 0o100,
  O_EXCL: 0o200,
  O_NOCTTY: 0o400,
  O_TRUNC: 0o1000,
  O_APPEND: 0o2000,
  O_NONBLOCK: 0o4000,
  O_DSYNC: 0o10_000,
  O_DIRECT: 0o40_000,
  O_DIRECTORY: 0o200_000,
  O_NOFOLLOW: 0o400_000,
  O_NOATIME: 0o1_000_000,
  O_SYNC: 0o4_010_000,
} as const;

/** The value of `fs.constants`. */
export const FS_CONSTANTS: object = Object.assign(
  Object.create(null) as object,
  constants,
  OPEN_FLAGS,
);

const MAX_INT32 = 2 ** 31 - 1;
const BYTES = 'an instance of Buffer, TypedArray, or DataView';

export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null;
  readonly flag?: string;
  readonly mode?: unknown;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly bigint?: boolean;
  readonly withFileTypes?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly bufferSize?: number;
  readonly buffer?: unknown;
}

/** Returns the options of a function that also accepts just an encoding. */
export function optionsOf(given: unknown): Options {
  if (given === undefined || given === null || typeof given === 'function') return {};
  if (typeof given !== 'string' && typeof given !== 'object') {
    throw argumentError('options', 'one of type string or object', given);
  }
  const options = (typeof given === 'string' ? { encoding: given } : given) as Options;
  const { encoding } = options;
  if (encoding && encoding !== 'buffer' && !Buffer.isEncoding(encoding)) {
    throw valueError('encoding', encoding, 'is invalid encoding');
  }
  validSignal(options.signal);
  return options;
}

export function nameOf(path: unknown, name: string = 'path'): string {
  if (typeof path !== 'string' && !(path instanceof URL) && !types.isUint8Array(path)) {
    throw argumentError(name, 'of type string or an instance of Buffer or URL', path);
  }
  const text =
    path instanceof URL
      ? fileURLToPath(path)
      : typeof path === 'string'
        ? path
        : Buffer.from(path).toString();
  if (!text.includes('\0')) return text;
  throw valueError(name, path, 'must be a string, Uint8Array, or URL without null bytes');
}

export const descriptorOf = (fd: unknown): number => validInteger(fd, 'fd', 0, MAX_INT32);

/** Converts flags such as `wx+` to their numeric form. */
export function flagsOf(flags: unknown): number {
  const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_TRUNC, O_APPEND, O_EXCL, O_SYNC } = OPEN_FLAGS;
  if (typeof flags === 'number') return validInteger(flags, 'flags', -MAX_INT32 - 1, MAX_INT32);
  if (typeof flags !== 'string' || !/^(r|rs|sr|[wa]x?|x[wa]|as|sa)\+?$/.test(flags)) {
    throw valueError('flags', flags);
  }
  const has = (letter: string, bits: number): number => (flags.includes(letter) ? bits : 0);
  const access = flags.includes('+') ? O_RDWR : flags.includes('r') ? O_RDONLY : O_WRONLY;
  return (
    access |
    has('w', O_CREAT | O_TRUNC) |
    has('a', O_CREAT | O_APPEND) |
    has('x', O_EXCL) |
    has('s', O_SYNC)
  );
}

/** Returns permission bits, which may be given as an octal string. */
export function modeOf(mode: unknown): number {
  if (typeof mode !== 'string') return validInteger(mode, 'mode', 0, 2 ** 32 - 1) & 0o7777;
  if (/^[0-7]+$/.test(mode)) return parseInt(mode, 8) & 0o7777;
  throw valueError('mode', mode, 'must be a 32-bit unsigned integer or an octal string');
}

export function checkOwner(uid: unknown, gid: unknown): void {
  validInteger(uid, 'uid', -1, 2 ** 32 - 1);
  validInteger(gid, 'gid', -1, 2 ** 32 - 1);
}

/** Converts a date, or a number of seconds, to seconds. A negative number means `nowSeconds`. */
export function secondsOf(time: unknown, name: string, nowSeconds: number): number {
  if (typeof time === 'string' && !Number.isNaN(Number(time))) return Number(time);
  if (Number.isFinite(time)) return (time as number) < 0 ? nowSeconds : (time as number);
  if (types.isDate(time)) return time.getTime() / 1000;
  throw argumentError(name, 'an instance of Date or an Time in seconds', time);
}

/** Returns a buffer that shares its memory with `view`. */
export function viewOf(view: unknown, name: string = 'buffer'): Buffer {
  if (!ArrayBuffer.isView(view)) throw argumentError(name, BYTES, view);
  return Buffer.from(view.buffer, view.byteOffset, view.byteLength);
}

/** Copies a file's content into the option `buffer` of `readFile`, which may be a function. */
export function intoBuffer(content: Buffer, given: unknown): Buffer {
  const name = typeof given === 'function' ? 'options.buffer()' : 'options.buffer';
  const target = viewOf(typeof given === 'function' ? given(content.length) : given, name);
  if (target.length >= content.length) return target.subarray(0, content.copy(target));
  const reason = `is smaller than the file size of ${content.length} bytes`;
  throw valueError(`${name}.byteLength`, target.length, reason);
}

export function viewsOf(views: unknown): Buffer[] {
  if (Array.isArray(views) && views.every(ArrayBuffer.isView))
    return views.map((view) => viewOf(view));
  throw argumentError('buffers', 'an ArrayBufferView[]', views);
}

export function bytesOf(data: unknown, encoding: unknown, name: string = 'data'): Buffer {
  if (ArrayBuffer.isView(data)) return viewOf(data);
  if (typeof data !== 'string') throw argumentError(name, `of type string or ${BYTES}`, data);
  if (encoding === 'hex' && data.length % 2 !== 0) {
    throw valueError('encoding', encoding, `is invalid for data of length ${data.length}`);
  }
  return Buffer.from(
    data,
    Buffer.isEncoding(encoding as string) ? (encoding as BufferEncoding) : 'utf8',
  );
}

/** Returns undefined for the values that mean "at the file's own position". */
export function positionOf(given: unknown): number | undefined {
  const isNumeric = typeof given === 'bigint' || typeof given === 'number';
  return isNumeric && given >= 0 ? Number(given) : undefined;
}

/** Parses the offset, length and position of `read` or `write`, which may be in an object. */
export function rangeOf(
  call: 'read' | 'write',
  buffer: Buffer,
  args: unknown[],
): [Buffer, number | undefined] {
  const [first, second, third] = args;
  const isObject = typeof first === 'object' && first !== null;
  if (call === 'read' && args.length === 1 && first != null)
    requireType(first, 'options', 'object');
  const range = isObject ? first : { offset: first, length: second, position: third };
  const { offset, length, position } = range as Record<string, unknown>;
  const from = validInteger(offset ?? 0, 'offset', 0);
  const room = buffer.length - from;
  if (call === 'write' && room < 0) throw rangeError('offset', `<= ${buffer.length}`, from);
  const size = typeof length === 'number' ? length : room;
  if (size < 0) throw rangeError('length', '>= 0', size);
  if (call === 'read' && size > 0 && buffer.length === 0) {
    throw valueError('buffer', buffer, 'is empty and cannot be written');
  }
  if (size > 0 && size > room) throw rangeError('length', `<= ${room}`, size);
  if (call === 'write') validInteger(size, 'length', 0, MAX_INT32);
  else if (typeof position === 'bigint') {
    const max = 2n ** 63n - 1n - BigInt(size);
    if (position < -1n || position > max)
      throw rangeError('position', `>= -1 && <= ${max}`, position);
  } else if (typeof position === 'number') validInteger(position, 'position', -1);
  else if (position != null) throw argumentError('position', 'of type bigint or integer', position);
  return [buffer.subarray(from, from + size), positionOf(position)];
}

/** Returns the mode of `access` or `copyFile`, which is a set of three bits. */
export function bitsOf(mode: unknown): number {
  if (typeof (mode ?? 0) !== 'number')
    throw codedError('ERR_INVALID_ARG_TYPE', 'mode must be int32 or null/undefined', TypeError);
  return validInteger(mode ?? 0, 'mode', 0, 7);
}

/** Returns a name in the encoding that the caller has asked for. */
export function encoded(name: string, { encoding }: Options): string | Buffer {
  if (encoding === 'buffer') return Buffer.from(name);
  return encoding ? Buffer.from(name).toString(encoding) : name;
}
