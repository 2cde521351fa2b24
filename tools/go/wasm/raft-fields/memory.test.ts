import { expect, test } from 'vitest';
import {
  commandAt,
  entryAt,
  intAt,
  lengthOf,
  withFirstEntries,
  type Field,
  type Memory,
} from './memory.ts';

test('reads a log behind a pointer, and its start index from its first entry', () => {
  const memory = Buffer.alloc(200) as Buffer & Memory;
  const write = (at: number, ...words: number[]): void =>
    words.forEach((word, i) => memory.writeInt32LE(word, at + 8 * i));
  // A pointer at 8 leads to a struct at 40, whose second field is a slice of two entries at 100.
  write(8, 40);
  write(40, 7, 100, 2, 2);
  write(100, 5, 1, 6, 3);
  const entry: Field[] = [
    { name: 'Index', kind: 'int', at: 0, size: 8 },
    { name: 'Term', kind: 'int', at: 8, size: 8 },
  ];
  const log: Field = { name: 'log', kind: 'list', at: 8, via: [8], size: 24, entry, entrySize: 16 };
  const fields = new Map(withFirstEntries([log]).map((field) => [field.name, field]));
  expect([...fields.keys()]).toEqual(['log', 'log[0].Index', 'log[0].Term']);
  expect(lengthOf(memory, log)).toBe(2);
  expect(intAt(memory, fields.get('log[0].Index')!)).toBe(5);
  expect(intAt(memory, entry[1]!, entryAt(memory, log, 1))).toBe(3);
  // Point to a different struct. The field must be read from the new one.
  write(120, 0, 140, 1, 1);
  write(140, 9, 4);
  write(8, 120);
  expect(intAt(memory, fields.get('log[0].Index')!)).toBe(9);
});

test('reads a struct command by the type in its interface', () => {
  const memory = Buffer.alloc(200) as Buffer & Memory;
  const [op, text] = [71, 72];
  // An interface at address 8 points to a struct at 40, which holds a number and an interface with
  // a string.
  memory.writeInt32LE(op, 8);
  memory.writeInt32LE(40, 16);
  memory.writeBigInt64LE(-3n, 40);
  memory.writeInt32LE(text, 48);
  memory.writeInt32LE(80, 56);
  memory.writeInt32LE(120, 80);
  memory.writeInt32LE(3, 88);
  memory.write('k\u00E9', 120);
  const fields: Field[] = [
    { name: 'Id', kind: 'int', at: 0, size: 8 },
    { name: 'Req', kind: 'any', at: 8, size: 16 },
  ];
  const shape = {
    service: 'Raft',
    fields: [],
    types: { int: 1, string: text, json: 3 },
    structs: { [op]: fields },
  };
  expect(commandAt(memory, shape, 8)).toEqual({ Id: -3, Req: 'k\u00E9' });
  memory.writeInt32LE(99, 8);
  expect(commandAt(memory, shape, 8)).toBeUndefined();
});
