import { decodeUtf8 } from '../text.ts';

/** The location and type of a Go struct field in a program's memory. See shims/host/shape.go. */
export interface Field {
  readonly name: string;
  readonly kind: 'int' | 'bool' | 'string' | 'any' | 'list' | 'lock';
  readonly at: number;
  /**
   * The pointers to follow to reach the field's struct. The first element is an address. Each later
   * element is the offset of a pointer within the previous pointer's target.
   */
  readonly via?: readonly number[];
  readonly size: number;
  readonly entry?: readonly Field[];
  readonly entrySize?: number;
  readonly hasPtrs?: boolean;
}

/** The memory layout of a program's Raft, as the program reports it. */
export interface Shape {
  /** The prefix of the Raft's RPC method names, which is the name of its struct, usually `Raft`. */
  readonly service: string;
  readonly fields: readonly Field[];
  /**
   * For each type of Raft command, the address of Go's type descriptor. A Go interface value stores
   * this address in its first word, which identifies the type of a command in memory.
   */
  readonly types: Readonly<Record<'int' | 'string' | 'json', number>>;
  /**
   * The fields of each struct type that can occur in a command. The key is the first word of a Go
   * interface that holds such a struct.
   */
  readonly structs: Readonly<Record<number, readonly Field[]>>;
}

/** Reads a program's memory without running the program. */
export interface Memory {
  readInt32LE(at: number): number;
  readInt16LE(at: number): number;
  readInt8(at: number): number;
  latin1Slice(from: number, to: number): string;
}

/**
 * Returns the fields together with those of each slice's first element, such as `log[0].Index`.
 * Some solutions store the snapshot's index there.
 */
export function withFirstEntries(fields: readonly Field[]): readonly Field[] {
  return fields.flatMap((field) => {
    const { name, at, entry = [], hasPtrs, via = [] } = field;
    const way = [...via, at, ...(hasPtrs === true ? [0] : [])];
    const numbers = entry.filter(({ kind }) => kind === 'int');
    return [field, ...numbers.map((one) => ({ ...one, name: `${name}[0].${one.name}`, via: way }))];
  });
}

/** Returns the address of a field. */
export function placeOf(memory: Memory, { at, via }: Field): number {
  if (via === undefined) return at;
  let from = 0;
  for (const pointer of via) from = memory.readInt32LE(from + pointer);
  return from + at;
}

export function intAt(memory: Memory, field: Field, from: number = 0): number {
  // Read only the low bits, because terms and indexes always fit into 31 bits.
  return lowBitsAt(memory, from + placeOf(memory, field), field.size);
}

function lowBitsAt(memory: Memory, at: number, size: number): number {
  if (size === 1) return memory.readInt8(at);
  return size === 2 ? memory.readInt16LE(at) : memory.readInt32LE(at);
}

/** Returns how often a lock has been acquired. See shims/locks/locks.go. */
export function acquisitionsOf(memory: Memory, lock: Field): number {
  return memory.readInt32LE(placeOf(memory, lock) + lock.size - 4);
}

/** Returns true if a lock is held for writing. */
export function isHeld(memory: Memory, lock: Field): boolean {
  return (memory.readInt32LE(placeOf(memory, lock)) & 1) === 1;
}

/** Returns the value of a string, integer or boolean field in a form that can be compared. */
export function rawAt(memory: Memory, field: Field): number | string {
  return field.kind === 'string' ? textAt(memory, placeOf(memory, field)) : intAt(memory, field);
}

function textAt(memory: Memory, at: number): string {
  const from = memory.readInt32LE(at);
  return decodeUtf8(memory.latin1Slice(from, from + memory.readInt32LE(at + 8)));
}

export function lengthOf(memory: Memory, list: Field): number {
  return memory.readInt32LE(placeOf(memory, list) + 8);
}

/** Returns the address of a list element. */
export function entryAt(memory: Memory, list: Field, place: number): number {
  const at = memory.readInt32LE(placeOf(memory, list)) + place * list.entrySize!;
  return list.hasPtrs === true ? memory.readInt32LE(at) : at;
}

/** Decodes the command in an interface. Returns undefined if its type is not registered. */
export function commandAt(memory: Memory, shape: Shape, at: number): unknown {
  const { types, structs } = shape;
  const type = memory.readInt32LE(at);
  const value = memory.readInt32LE(at + 8);
  if (type === types.int) return memory.readInt32LE(value);
  if (type === types.string) return textAt(memory, value);
  if (type === types.json) return JSON.parse(textAt(memory, value));
  const fields = structs[type];
  if (fields === undefined) return undefined;
  const struct: Record<string, unknown> = {};
  for (const field of fields) struct[field.name] = partAt(memory, shape, field, value + field.at);
  return struct;
}

/** Decodes a field of a command. Returns undefined for lists and other unsupported kinds. */
function partAt(memory: Memory, shape: Shape, { kind, size }: Field, at: number): unknown {
  if (kind === 'string') return textAt(memory, at);
  if (kind === 'any') return commandAt(memory, shape, at);
  if (kind === 'bool') return memory.readInt8(at) !== 0;
  if (kind !== 'int') return undefined;
  const low = lowBitsAt(memory, at, size);
  return size < 8 ? low : (low >>> 0) + memory.readInt32LE(at + 4) * 2 ** 32;
}
