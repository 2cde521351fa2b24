import { expect, test } from 'vitest';
import { databaseRequestOf } from './database-labels.ts';

const int32 = (value: number): string => `\0\0\0${String.fromCodePoint(value)}`;
const message = (letter: string, fields: string): string =>
  letter + int32(fields.length + 4) + fields;
const bind = (name: string): string =>
  message('B', `\0${name}\0\0\0\0\u0002${int32(2)}42\xff\xff\xff\xff\0\0`);
const UPDATE = message('P', '\0update "a"\n  set b = $1, c = $2\0\0\0') + bind('');

test.each([
  [message('Q', 'SELECT 1 FROM item\0'), 'SQL SELECT item', 'SELECT 1 FROM item'],
  [message('Q', 'begin\0'), 'SQL BEGIN', 'begin'],
  [UPDATE, 'SQL UPDATE a', 'update "a" set b = $1, c = $2 [42, NULL]'],
  [bind('add'), 'SQL EXECUTE add', 'EXECUTE add [42, NULL]'],
  ['*3\r\n$3\r\nset\r\n$1\r\nk\r\n$2\r\n\xc3\xa9\r\n*1\r\n$4\r\nping\r\n', 'REDIS SET', 'set k é'],
])('%j is a request', (data, type, query) => {
  expect(databaseRequestOf(data)).toEqual({ type, query });
});

test.each(['', 'POST / HTTP/1.1\r\n', 'Q\0\0\0\0\0\0', '*2\r\n:1\r\n'])('%j is not', (data) => {
  expect(databaseRequestOf(data)).toBeUndefined();
});

test('a request that is cut off anywhere does not throw', () => {
  const types = Array.from(UPDATE, (_, end) => databaseRequestOf(UPDATE.slice(0, end))?.type);
  expect(types).toContain('SQL UPDATE a');
});
