import { expect, test } from 'vitest';
import { readRecords, writeRecord } from './record.ts';
import { decodeEntry, encodeEntry } from './stored-entry.ts';

test.each([Uint8Array.of(0, 255), -Infinity, Number.NaN, 1n, 'n1'])(
  'a command that contains %s is read back unchanged',
  (value) => {
    const entry = { term: 2, command: { list: [value, 'i1', '', 0.5, null, true] } };
    const [record] = readRecords('log', writeRecord({ l: [1, [encodeEntry(entry)]] }));

    expect(record!.l![1].map(decodeEntry)).toEqual([entry]);
  },
);
