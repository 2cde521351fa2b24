/** Decodes the RPCs of a finished run for its reports. ../shims/codec defines their format. */
import type { TraceColumns } from '../../../sim/index.ts';
import { hashString } from '../../../sim/kernel/digest.ts';
import type { Bytes } from './node-instance.ts';
import { withPaperNames } from './raft-fields/paper-names.ts';
import { decodeUtf8, memoized, utf8 } from './text.ts';

const HEADER_SIZE = 8;

/** The descriptors of the types that a program has registered, by their name. */
type Descriptors = ReadonlyMap<string, string>;

const NO_DESCRIPTORS: Descriptors = new Map();

/** Returns a copy of a trace in which the messages of Go code are replaced with their fields. */
export function decodeMessages(trace: TraceColumns, descriptors: Descriptors): TraceColumns {
  const { numbers, strings } = trace;
  const payloads = [...trace.payloads];
  for (const [i, id] of numbers.payload.entries()) {
    const payload = payloads[id - 1];
    if (payload === undefined || numbers.to[i] === 0) continue;
    const type = strings[numbers.label[i]! - 1]!;
    const decode = (bytes: Bytes): unknown =>
      withPaperNames(type, decodeMessage(bytes, descriptors));
    payloads[id - 1] =
      typeof payload === 'string' ? decode(payload) : decodeSocketMessage(type, payload, decode);
  }
  return { ...trace, payloads };
}

/** Returns the method and arguments, or the reply, of net/rpc. Leaves other messages unchanged. */
function decodeSocketMessage(
  type: string,
  payload: unknown,
  decode: (bytes: Bytes) => unknown,
): unknown {
  const { method, args, answer } = (payload ?? {}) as Readonly<Record<string, unknown>>;
  // As a TCP segment without data, the opening of a connection is left out of a timeline.
  if (type === 'dial') return { socket: type, data: '' };
  if (type === 'call' && typeof args === 'string') return { method, args: decode(args) };
  if (type !== 'call.reply' || typeof answer !== 'string') return payload;
  // ../shims/rpc/server.go defines the first byte of an answer.
  if (answer === '') return { error: 'the process has exited' };
  return answer[0] === 'e' ? { error: decodeUtf8(answer.slice(1)) } : decode(answer.slice(1));
}

/**
 * Returns the value of a message, or the bytes themselves if they are not a valid message.
 *
 * A message describes its own type, but only names the types inside its interfaces. Decoding stops
 * at a value of such a type, unless it is basic or in `descriptors`, and leaves out the rest.
 */
export function decodeMessage(message: Bytes, descriptors: Descriptors = NO_DESCRIPTORS): unknown {
  if (uint16At(message, 0) + 0x1_0000 * uint16At(message, 2) !== message.length - HEADER_SIZE) {
    return message;
  }
  try {
    const end = HEADER_SIZE + uint16At(message, 4);
    const reader = new Reader(message.slice(end), descriptors);
    const value = reader.value(typeOf(message.slice(HEADER_SIZE, end)));
    return reader.hasStopped || reader.left === 0 ? value : message;
  } catch (error) {
    if (error instanceof RangeError) return message;
    throw error;
  }
}

function uint16At(bytes: Bytes, at: number): number {
  return bytes.charCodeAt(at) | (bytes.charCodeAt(at + 1) << 8);
}

/** A parsed type descriptor. See descriptor.go for the codes. */
interface Type {
  readonly code: string;
  readonly fields?: readonly (readonly [name: string, type: Type])[];
  readonly key?: Type;
  readonly element?: Type;
}

const typeOf = memoized((descriptor) => parseType(descriptor.split('')));

/** Parses the type at the start of a descriptor, and removes its characters from the list. */
function parseType(rest: string[]): Type {
  const code = rest.shift();
  const word = (): string => rest.splice(0, rest.indexOf(' ') + 1).join('');
  if (code === undefined) throw new RangeError('the descriptor ends too early');
  if (code === 'A') word();
  if (code === 'A' || code === 'L') return { code: 'L', element: parseType(rest) };
  if (code === 'M') return { code, key: parseType(rest), element: parseType(rest) };
  if (code !== '{') return { code };
  const fields: [string, Type][] = [];
  while (rest[0] !== '}') fields.push([decodeUtf8(word()).trim(), parseType(rest)]);
  rest.shift();
  return { code, fields };
}

/** The values of omitted fields, by type code. An omitted field of any other type is nil. */
const ZERO: Readonly<Record<string, unknown>> = { b: false, i: 0, u: 0, f: 0, s: '', L: [] };

/** The names of the types that can be decoded inside an interface, by type code. */
const BASIC_TYPES = Object.entries({
  b: /^bool$/,
  i: /^int\d*$/,
  u: /^uint\d*$/,
  f: /^float\d+$/,
  s: /^string$|\/faultlab\/host\.Json$/,
  y: /^\[\]uint8$/,
});

/** Describes bytes. Without the hash, an explanation would take two messages for duplicates. */
function summarize(bytes: Bytes): string {
  return `${bytes.length} bytes, hash ${(hashString(bytes) >>> 0).toString(16)}`;
}

/** Reads the body of a message. Its methods throw a RangeError if the body is invalid. */
class Reader {
  /** True after a value of unknown length, which hides where the next value starts. */
  hasStopped = false;
  private readonly bytes: Bytes;
  private readonly descriptors: Descriptors;
  private at = 0;

  constructor(bytes: Bytes, descriptors: Descriptors) {
    this.descriptors = descriptors;
    this.bytes = bytes;
  }

  /** The number of unread bytes. */
  get left(): number {
    return this.bytes.length - this.at;
  }

  value({ code, fields, key, element }: Type): unknown {
    if (this.hasStopped) return '(not decoded)';
    switch (code) {
      case 'b':
        return this.uint() !== 0;
      case 'i':
      case 'u':
        return this.integer(code === 'i');
      case 'f':
        return new Float64Array(BigUint64Array.of(this.bigUint()).buffer)[0];
      case 's':
        return decodeUtf8(this.slice());
      case 'y':
      case 'o':
        return `(${summarize(this.slice())})`;
      case 'L':
        return this.list(() => this.value(element!));
      case 'M': {
        const pairs = this.list(() => [this.value(key!), this.value(element!)]);
        return 'ius'.includes(key!.code) ? Object.fromEntries(pairs) : pairs;
      }
      case '{':
        return this.struct(fields!);
      case 'a':
        return this.interfaceValue();
      default:
        return this.stop('a recursive type');
    }
  }

  private integer(isSigned: boolean): number | string {
    const start = this.at;
    const small = this.uint();
    if (small < 2 ** 31) return isSigned ? (small >> 1) ^ -(small & 1) : small;
    this.at = start;
    const bits = this.bigUint();
    const n = isSigned ? (bits >> 1n) ^ -(bits & 1n) : bits;
    // Random IDs often have 62 bits, which a number would round.
    return Number.isSafeInteger(Number(n)) ? Number(n) : String(n);
  }

  private struct(fields: NonNullable<Type['fields']>): object {
    const struct: Record<string, unknown> = {};
    // Each field that is present is preceded by its distance from the previous one. 0 is the end.
    let gap = this.uint();
    for (const [name, type] of fields) {
      if (--gap !== 0) {
        struct[name] = ZERO[type.code] ?? null;
        continue;
      }
      struct[name] = this.value(type);
      if (this.hasStopped) return struct;
      gap = this.uint();
    }
    if (gap > 0) throw new RangeError('the struct has too few fields');
    return struct;
  }

  private interfaceValue(): unknown {
    const name = decodeUtf8(this.slice());
    if (name === '') return null;
    const descriptor = this.descriptors.get(name);
    if (descriptor !== undefined) return this.value(typeOf(utf8(descriptor)));
    const code = BASIC_TYPES.find(([, names]) => names.test(name))?.[0];
    return code === undefined ? this.stop(name.split('/').at(-1)!) : this.value({ code });
  }

  private stop(typeName: string): string {
    this.hasStopped = true;
    return `(${typeName}; the rest is not decoded: ${summarize(this.bytes.slice(this.at))})`;
  }

  private list<T>(read: () => T): T[] {
    return Array.from({ length: this.length() }, read);
  }

  private slice(): Bytes {
    const length = this.length();
    this.at += length;
    return this.bytes.slice(this.at - length, this.at);
  }

  private length(): number {
    const length = this.uint();
    if (length > this.left) throw new RangeError('the message ends too early');
    return length;
  }

  /** Reads an unsigned integer, which is rounded if it has more than 53 bits. */
  private uint(): number {
    for (let n = 0, factor = 1; ; factor *= 0x80) {
      const byte = this.byte();
      n += (byte & 0x7f) * factor;
      if (byte < 0x80) return n;
    }
  }

  private bigUint(): bigint {
    for (let n = 0n, shift = 0n; ; shift += 7n) {
      const byte = this.byte();
      n |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return n;
    }
  }

  private byte(): number {
    if (this.left === 0) throw new RangeError('the message ends too early');
    return this.bytes.charCodeAt(this.at++);
  }
}
