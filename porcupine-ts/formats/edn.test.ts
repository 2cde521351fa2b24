import { describe, expect, test } from 'vitest';
import { END, EdnReader } from './edn.ts';

const read = (text: string): unknown => new EdnReader(text).read();

describe('a value in EDN becomes plain data', () => {
  test.each([
    ['nil', null],
    ['true', true],
    ['-7', -7],
    ['2.5M', 2.5],
    ['12N', 12],
    ['12345678901234567890', '12345678901234567890'],
    [':ok', ':ok'],
    ['a/b', 'a/b'],
    ['\\a', '\\a'],
    ['##NaN', '##NaN'],
    ['"a \\"b\\"\\n\\u00e9"', 'a "b"\né'],
    ['"two\nlines"', 'two\nlines'],
    ['[1 [2, 3] ()]', [1, [2, 3], []]],
    ['#{3 1 2}', [1, 2, 3]],
    ['{:a 1, "b" {[1 2] nil}}', { ':a': 1, b: { '[1,2]': null } }],
    ['#jepsen.history.Op{:index 1}', { ':index': 1 }],
    ['[1 #_ 2 3 #_[4]]', [1, 3]],
    ['; a remark\n 5 ; and another', 5],
    ['[1 #_ #_ 2 3]', [1]],
    ['{:a #_ 1 2 #_ :b}', { ':a': 2 }],
    ['[\\( \\) \\" \\newline \\, \\\\]', ['\\(', '\\)', '\\"', '\\newline', '\\,', '\\\\']],
    ['{1 :a, "1" :b}', { '1': ':a', '"1"': ':b' }],
    ['#:user{:id 1}', { ':user/id': 1 }],
    ['+12345678901234567890N', '12345678901234567890'],
    ['#inst "2024-05-01"', '2024-05-01'],
  ])('%s', (text, value) => {
    expect(read(text)).toEqual(value);
  });

  test('several values are read in sequence until the end', () => {
    const reader = new EdnReader('1 :a\n[2]\n');
    expect([reader.read(), reader.read(), reader.read(), reader.read()]).toEqual([
      1,
      ':a',
      [2],
      END,
    ]);
  });
});

describe('invalid EDN is rejected with its line number', () => {
  test.each([
    ['[1\n2', 'line 2: expected "]", got the end'],
    ['{:a 1\n :b}', 'line 2: expected a value for the key :b, got }'],
    ['\n\n"abc', 'line 3: expected a closing quote for this string, got "abc'],
    ['{:a 1\n :a 2}', 'line 2: a map has the key :a twice'],
    [']', 'line 1: expected a value, got ]'],
    ['['.repeat(200_000), 'line 1: expected values nested at most 100 deep, got [[['],
  ])('%j', (text, message) => {
    expect(() => read(text)).toThrow(message);
  });
});
