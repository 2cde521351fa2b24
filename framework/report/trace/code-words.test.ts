import { expect, test } from 'vitest';
import { namedValuesText } from './code-words.ts';

test('a shortened change keeps the part that differs', () => {
  const [old, value] = ['17', '42'].map((n) => `[${'1, '.repeat(30)}${n}${', 1'.repeat(30)}]`);
  const text = namedValuesText([{ name: 'this.matchIndex', old, value: value! }], 60);

  expect(text).toMatch(/^matchIndex: ….* 17 .*… -> ….* 42 .*…$/);
  expect(text.length).toBeLessThanOrEqual(60);
});

test('a value is said to stay only if it has no parts that its text could hide', () => {
  const same = (value: string, kind?: 'list'): string =>
    namedValuesText([{ name: 'a', value, old: value, kind }], 80);

  expect([same('1'), same('[…9 more, 1]', 'list')]).toEqual(['a stays 1', 'a = […9 more 1]']);
});

test('an object that is cut off keeps its closing bracket', () => {
  const value = '{Term: 2, Candidate: 2, LastLogIndex: 180, LastLogTerm: 1, IsPreVote: false}';
  const named = [
    { name: 'args', value },
    { name: 'ok', value: 'true' },
  ];

  expect(namedValuesText(named, 60)).toMatch(/^args = \{Term:2 .*…\}, ok = true$/);
});

test('a value has the notation of a timeline, and the text of a string is unchanged', () => {
  const value = '{key: "k1", note: "a, b: \\"c\\"", kind: "true", versions: [1, 2]}';

  expect(namedValuesText([{ name: 'x', value }], 100)).toBe(
    'x = {key:k1 note:"a, b: \\"c\\"" kind:"true" versions:[1 2]}',
  );
});
