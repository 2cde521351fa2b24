import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checksum, DamagedState, readRecords, type StateRecord, writeRecord } from './record.ts';

const records: StateRecord[] = [
  { v: [3, null] },
  {
    l: [
      1,
      [
        [1, 'x'],
        [3, { put: 'é漢 "\n' }],
      ],
    ],
  },
  { v: [4, 2], s: [2, 3], l: [3, []] },
];
const text = records.map(writeRecord).join('');

test('records round-trip in order', () => {
  expect(readRecords('f', text)).toEqual(records);
  expect(readRecords('f', '')).toEqual([]);
});

test.each([
  [3, { op: 'put' }],
  [3, undefined],
  [NaN, 'x'],
])('a record of one entry is plain JSON: term %d, command %j', (term, command) => {
  const record = { l: [7, [[term, command]]] } as const;
  const json = JSON.stringify(record);
  expect(writeRecord(record)).toBe(`${checksum(json)} ${json}\n`);
});

test('the checksum is CRC-32', () => {
  expect(checksum('123456789')).toBe('cbf43926');
  expect(checksum('')).toBe('00000000');
});

test('the checksum of two strings equals that of their concatenation', async () => {
  const unit = fc.integer({ min: 0, max: 0xffff });
  const anyText = fc.array(unit, { maxLength: 20 }).map((units) => String.fromCharCode(...units));
  await fc.assert(
    fc.property(anyText, anyText, (a, b) => {
      expect(checksum(a, b)).toBe(bitByBit(a + b));
    }),
  );
});

test('long strings, which are read from a buffer, have the same checksum', async () => {
  const ascii = fc.string({ unit: 'binary-ascii', minLength: 40, maxLength: 200 });
  await fc.assert(
    fc.property(ascii, fc.constantFrom('', 'é', '漢'), (long, end) => {
      expect(checksum('file', long + end)).toBe(bitByBit(`file${long}${end}`));
    }),
  );
});

/** A bit-by-bit reference CRC-32, which processes a code unit's low byte before its high byte. */
function bitByBit(text: string): string {
  let crc = 0xffffffff;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    for (const byte of unit > 0xff ? [unit & 0xff, unit >>> 8] : [unit]) {
      crc ^= byte;
      for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ ((crc & 1) * 0xedb88320);
    }
  }
  return (~crc >>> 0).toString(16).padStart(8, '0');
}

test('any damaged character is detected, and the file is named', () => {
  for (let at = 0; at < text.length; at++) {
    for (const unit of [
      '\0',
      ' ',
      '0',
      '\n',
      '\u0100',
      '漢',
      String.fromCharCode(text.charCodeAt(at) ^ 1),
    ]) {
      if (unit === text[at]) continue;
      const damaged = text.slice(0, at) + unit + text.slice(at + 1);
      expect(() => readRecords('the file', damaged), `${at}: ${unit}`).toThrow(DamagedState);
      expect(() => readRecords('the file', damaged)).toThrow(/^the file: /);
    }
  }
});

test('a missing or extra character is detected', () => {
  for (let at = 0; at < text.length; at++) {
    const shorter = text.slice(0, at) + text.slice(at + 1);
    const longer = text.slice(0, at) + ' ' + text.slice(at);
    expect(() => readRecords('f', shorter)).toThrow(DamagedState);
    expect(() => readRecords('f', longer)).toThrow(DamagedState);
  }
});

test('a truncated last record is detected, wherever it ends', () => {
  const start = text.length - writeRecord(records[2]!).length;
  for (let end = start + 1; end < text.length; end++) {
    const cut = text.slice(0, end);
    expect(() => readRecords('f', cut)).toThrow('f: its last record is incomplete');
  }
});

test('the error names the record and says that the server will not start', () => {
  const damaged = text.replace('"x"', '"y"');
  expect(() => readRecords('f', damaged)).toThrow(
    'f: record 2 does not match its checksum; the server does not start from a damaged state',
  );
  try {
    readRecords('f', damaged);
  } catch (error) {
    expect((error as DamagedState).file).toBe('f');
  }
});

test.each<Omit<StateRecord, 'l'>>([{}, { v: [2, 1] }, { s: [4, 1] }])(
  'a record of one entry keeps %j, and is ASCII',
  (others) => {
    const record: StateRecord = { ...others, l: [5, [[2, 'größe']]] };
    const line = writeRecord(record);
    expect(line).toMatch(/^[ -~]*\n$/);
    expect(JSON.parse(line.slice(line.indexOf('{')))).toEqual(record);
  },
);
