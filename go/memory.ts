import { textIn } from './text.ts';

/** A field of a struct in Go, where it is in the memory of its program; see shims/host/shape.go. */
export interface Field {
  readonly name: string;
  readonly kind: 'int' | 'bool' | 'string' | 'any' | 'list' | 'lock';
  readonly at: number;
  /** Pointers to follow: where the first is, and where in what it leads to the next. */
  readonly via?: readonly number[];
  readonly size: number;
  readonly entry?: readonly Field[];
  readonly entrySize?: number;
  readonly hasPtrs?: boolean;
}

/** What a program says of its Raft. */
export interface Shape {
  /** What its remote methods begin with: `Raft`. */
  readonly service: string;
  readonly fields: readonly Field[];
  /** Of commands: the word that stands for their type. */
  readonly types: Readonly<Record<'int' | 'string' | 'json', number>>;
  /** Fields of the structs that may be commands, or stand in them, by the word for their type. */
  readonly structs: Readonly<Record<number, readonly Field[]>>;
}

/** Reads the memory of a program, without entering it. */
export interface Memory {
  readInt32LE(at: number): number;
  readInt16LE(at: number): number;
  readInt8(at: number): number;
  latin1Slice(from: number, to: number): string;
}

/** Fields, and those of the first entries of lists: some logs say there where they begin. */
export function withFirstEntries(fields: readonly Field[]): readonly Field[] {
  return fields.flatMap((field) => {
    const { name, at, entry = [], hasPtrs, via = [] } = field;
    const way = [...via, at, ...(hasPtrs === true ? [0] : [])];
    const numbers = entry.filter(({ kind }) => kind === 'int');
    return [field, ...numbers.map((one) => ({ ...one, name: `${name}[0].${one.name}`, via: way }))];
  });
}

/** Its address. */
export function placeOf(memory: Memory, { at, via }: Field): number {
  if (via === undefined) return at;
  let from = 0;
  for (const pointer of via) from = memory.readInt32LE(from + pointer);
  return from + at;
}

export function intAt(memory: Memory, field: Field, from: number = 0): number {
  // Terms and indexes always fit into 31 bits.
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

/** Is a lock held by somebody who writes? */
export function isHeld(memory: Memory, lock: Field): boolean {
  return (memory.readInt32LE(placeOf(memory, lock)) & 1) === 1;
}

/** Whatever kind it is of, as something that can be compared. */
export function rawAt(memory: Memory, field: Field): number | string {
  return field.kind === 'string' ? textAt(memory, placeOf(memory, field)) : intAt(memory, field);
}

function textAt(memory: Memory, at: number): string {
  const from = memory.readInt32LE(at);
  return textIn(memory.latin1Slice(from, from + memory.readInt32LE(at + 8)));
}

export function lengthOf(memory: Memory, list: Field): number {
  return memory.readInt32LE(placeOf(memory, list) + 8);
}

/** Where an entry of a list begins. */
export function entryAt(memory: Memory, list: Field, place: number): number {
  const at = memory.readInt32LE(placeOf(memory, list)) + place * list.entrySize!;
  return list.hasPtrs === true ? memory.readInt32LE(at) : at;
}

/** A command in an interface; undefined if it is of a type that nobody has registered. */
export function commandAt(memory: Memory, shape: Shape, at: number): unknown {
  const { types, structs } = shape;
  const type = memory.readInt32LE(at);
  const value = memory.readInt32LE(at + 8);
  if (type === types.int) return memory.readInt32LE(value);
  if (type === types.string) return textAt(memory, value);
  if (type === types.json) return JSON.parse(textAt(memory, value));
  const fields = structs[type];
  if (fields === undefined) return undefined;
  return Object.fromEntries(
    fields.map((field) => [field.name, partAt(memory, shape, field, value + field.at)]),
  );
}

/** A field of a command; undefined if it is a list and the like. */
function partAt(memory: Memory, shape: Shape, { kind, size }: Field, at: number): unknown {
  if (kind === 'string') return textAt(memory, at);
  if (kind === 'any') return commandAt(memory, shape, at);
  if (kind === 'bool') return memory.readInt8(at) !== 0;
  if (kind !== 'int') return undefined;
  const low = lowBitsAt(memory, at, size);
  return size < 8 ? low : (low >>> 0) + memory.readInt32LE(at + 4) * 2 ** 32;
}
