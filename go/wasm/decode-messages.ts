/** Decodes the RPCs of a finished run for its reports. ../shims/codec defines their format. */
import type { TraceColumns } from '../../sim/index.ts';
import { hashString } from '../../sim/kernel/digest.ts';
import type { Bytes } from './node-instance.ts';
import { withPaperNames } from './raft-fields/paper-names.ts';
import { decodeUtf8, utf8 } from './text.ts';

const HEADER_SIZE = 8;

/** The descriptors of the types that a program has registered, by their name. */
type Descriptors = ReadonlyMap<string, string>;

/** Returns a copy of a trace in which the messages of Go code are replaced with their fields. */
export function decodeMessages(trace: TraceColumns, descriptors: Descriptors): TraceColumns {
  const { numbers, strings } = trace;
  const payloads = [...trace.payloads];
  for (const [i, id] of numbers.payload.entries()) {
    const payload = payloads[id - 1];
    if (typeof payload !== 'string' || numbers.to[i] === 0) continue;
    payloads[id - 1] = withPaperNames(
      strings[numbers.label[i]! - 1]!,
      decodeMessage(payload, descriptors),
    );
  }
  return { ...trace, payloads };
}

/**
 * Returns the value of a message, or the bytes themselves if they are not a valid message.
 *
 * A message describes its own type, but only names the types inside its interfaces. Decoding stops
 * at a value of such a type, unless it is basic or in `descriptors`, and leaves out the rest.
 */
export function decodeMessage(message: Bytes, descriptors: Descriptors = new Map()): unknown {
  const bytes = Buffer.from(message, 'latin1');
  try {
    if (bytes.readUInt32LE(0) !== bytes.length - HEADER_SIZE) return message;
    const end = HEADER_SIZE + bytes.readUInt16LE(4);
    const reader = new Reader(bytes.subarray(end), descriptors);
    const value = reader.value(parseType(message.slice(HEADER_SIZE, end).split('')));
    return reader.hasStopped || reader.left === 0 ? value : message;
  } catch (error) {
    if (error instanceof RangeError) return message;
    throw error;
  }
}

/** A parsed type descriptor. See descriptor.go for the codes. */
interface Type {
  readonly code: string;
  readonly fields?: readonly (readonly [name: string, type: Type])[];
  readonly key?: Type;
  readonly element?: Type;
}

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
function summarize(bytes: Buffer): string {
  return `${bytes.length} bytes, hash ${(hashString(bytes.toString('latin1')) >>> 0).toString(16)}`;
}

/** Reads the body of a message. Its methods throw a RangeError if the body is invalid. */
class Reader {
  /** True after a value of unknown length, which hides where the next value starts. */
  hasStopped = false;
  private readonly bytes: Buffer;
  private readonly descriptors: Descriptors;
  private at = 0;

  constructor(bytes: Buffer, descriptors: Descriptors) {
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
        return this.uint() !== 0n;
      case 'i':
      case 'u': {
        const bits = this.uint();
        const n = code === 'u' ? bits : (bits >> 1n) ^ -(bits & 1n);
        // Random IDs often have 62 bits, which a number would round.
        return Number.isSafeInteger(Number(n)) ? Number(n) : String(n);
      }
      case 'f':
        return new Float64Array(BigUint64Array.of(this.uint()).buffer)[0];
      case 's':
        return this.slice().toString();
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

  private struct(fields: NonNullable<Type['fields']>): object {
    const values = fields.map(([name, { code }]): [string, unknown] => [name, ZERO[code] ?? null]);
    for (let i = -1, gap = this.uint(); gap > 0n; gap = this.uint()) {
      i += Number(gap);
      if (i >= fields.length) throw new RangeError(`the struct has no field ${i}`);
      values[i]![1] = this.value(fields[i]![1]);
      if (this.hasStopped) return Object.fromEntries(values.slice(0, i + 1));
    }
    return Object.fromEntries(values);
  }

  private interfaceValue(): unknown {
    const name = this.slice().toString();
    if (name === '') return null;
    const descriptor = this.descriptors.get(name);
    if (descriptor !== undefined) return this.value(parseType(utf8(descriptor).split('')));
    const code = BASIC_TYPES.find(([, names]) => names.test(name))?.[0];
    return code === undefined ? this.stop(name.split('/').at(-1)!) : this.value({ code });
  }

  private stop(typeName: string): string {
    this.hasStopped = true;
    return `(${typeName}; the rest is not decoded: ${summarize(this.bytes.subarray(this.at))})`;
  }

  private list<T>(read: () => T): T[] {
    return Array.from({ length: this.length() }, read);
  }

  private slice(): Buffer {
    const length = this.length();
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }

  private length(): number {
    const length = Number(this.uint());
    if (length > this.left) throw new RangeError('the message ends too early');
    return length;
  }

  private uint(): bigint {
    for (let n = 0n, shift = 0n; ; shift += 7n) {
      const byte = this.bytes.readUInt8(this.at++);
      n |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return n;
    }
  }
}
