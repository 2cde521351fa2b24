import { expect, test } from 'vitest';
import { lineOfField, lineOfSyntaxError } from './json-position.ts';
import { parseFaults } from './plan-file.ts';

const TEXT = JSON.stringify({ a: [], b: [{ c: '"c": [' }, { c: {}, d: 1 }] }, undefined, 2);

test.each<[field: PropertyKey[], line: number | undefined]>([
  [['a'], 2],
  [['b', 0, 'c'], 5],
  [['b', 1, 'd'], 9],
  [['b', 1, 'missing'], 7],
  [['c'], undefined],
])('the field %j is on line %s', (field, line) => {
  expect(lineOfField(TEXT, field)).toBe(line);
});

test.each([
  ['a doubled comma', '{\n"a": 1, // one\n,}\n\n', 3],
  ['a missing comma', '[\n1\n2\n]', 3],
  ['an unquoted name', '{\na: 1\n}', 2],
  ['an unclosed string', '[\n"a,\n"b"]', 2],
  ['an invalid number', '[\n01,\n2]', 2],
  ['the wrong closing bracket', '[\n[1},\n2]', 2],
  ['text after the value', '{}\n,\n{}', 2],
  ['a truncated file', '[\n1,\n2\n\n', 3],
])('%s is found on its line', (_what, text, line) => {
  expect(lineOfSyntaxError(text)).toBe(line);
});

test('an error in a file names the line, the field and the value', () => {
  const text = JSON.stringify([{ id: 'x', kind: 'crash', node: 's', atMs: -5 }], undefined, 2);
  const message = 'f.json: line 6: [0].atMs: expected number to be >=0, got -5';

  expect(() => parseFaults(text, 'f.json')).toThrow(message);
  expect(() => parseFaults('[\n1,,\n]', 'f.json')).toThrow('f.json: line 2: expected JSON');
});

test('a typed file may have comments and trailing commas', () => {
  const typed = (atMs: number): string =>
    `// why\n[\n{ "id": "a//b", /* when */ "kind": "crash", "node": "s",\n "atMs": ${atMs}, },\n]`;

  expect(parseFaults(typed(5), 'f.json')).toEqual([
    { id: 'a//b', kind: 'crash', node: 's', atMs: 5 },
  ]);
  expect(() => parseFaults(typed(-5), 'f.json')).toThrow('f.json: line 4: [0].atMs');
});

test('a repeated name is found at its last value', () => {
  expect(lineOfField('{\n"a": 1,\n"a": 2\n}', ['a'])).toBe(3);
});

test('an error in 100,000 nested brackets is reported without its line', () => {
  const open = '[\n'.repeat(100_000);

  expect(() => parseFaults(open, 'f.json')).toThrow('f.json: expected JSON');
  expect(lineOfField(open + ']'.repeat(100_000), [0])).toBeUndefined();
});
