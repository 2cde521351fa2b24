import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { capturedText, captureValue, fieldsText, jsonText, valueText } from './value-text.ts';

test('a value reads the same in a message, as JSON, in a recording and as a field', () => {
  const value = { key: 'k1', note: 'a, b', kind: 'true', versions: [1, 2] };
  const text = '{key:k1 note:"a, b" kind:"true" versions:[1 2]}';

  expect(valueText(value)).toBe(text);
  expect(jsonText(JSON.stringify(value))).toBe(text);
  expect(capturedText(captureValue(value).text)).toBe(text);
  expect(fieldsText({ op: 'put', value })).toBe(`put value=${text}`);
});

test('a recording shows collections, and ends at a cycle', () => {
  const cycle: Record<string, unknown> = { id: 1 };
  cycle['next'] = cycle;

  expect(captureValue(new Map([['k', new Set([1])]])).text).toBe('Map {"k":Set {1}}');
  expect(captureValue(cycle)).toMatchObject({
    text: '{id:1 next:{id:1 next:{id:1 next:{…}}}}',
    isWhole: false,
  });
});

test('an abbreviation keeps whole items, and never joins parts of two', () => {
  const log = [1, 2, 3, 4].map((term) => ({ term, command: `c1-${term}` }));

  expect(valueText(log, 40)).toBe('[…3 more {term:4 command:c1-4}]');
  expect(valueText(log, 24)).toBe('[…3 more {term:4 …}]');
});

test('an abbreviation keeps the short fields, and the element that has the subject', () => {
  const rows = ['a', 'wanted', 'c', 'd'].map((key) => ({ key, text: 'x'.repeat(20) }));
  const weigh = (_: string, part: unknown): number =>
    Number(JSON.stringify(part).includes('wanted'));

  expect(valueText({ state: rows, num: 2 }, 26)).toBe('{state:[4 items] num:2}');
  expect(valueText(rows, 40, weigh)).toBe('[…1 more {key:wanted …} …2 more]');
});

test.each([
  [undefined, 'undefined'],
  [[NaN, -0, 1n, null], '[NaN -0 1n null]'],
  [{ value: undefined, run: () => 1 }, '{value:undefined run:function}'],
  [new Map([['a b', 1]]), 'Map {"a b":1}'],
  [new RangeError('too far'), 'RangeError "too far"'],
  [{ 'a b': 1, '': 2 }, '{"a b":1 "":2}'],
  [
    [Promise.resolve(1), 'Promise'],
    '[Promise "Promise"] (a Promise needs await to give its value)',
  ],
])('%o is recognizable', (value, text) => {
  expect(valueText(value)).toBe(text);
});

test('different values have different texts, if there is room', async () => {
  const word = fc.constantFrom('a', '1', 'a b', 'a:1', '', '"', 'NaN', 'undefined', 'constructor');
  const { value } = fc.letrec<{ value: unknown }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom(undefined, null, NaN, 0, -0, 1, 1n, true),
      word,
      fc.array(tie('value'), { maxLength: 2 }),
      fc.dictionary(word, tie('value'), { maxKeys: 2, noNullPrototype: true }),
      fc.array(fc.tuple(word, tie('value')), { maxLength: 2 }).map((pairs) => new Map(pairs)),
    ),
  }));
  const seen = new Map<string, unknown>();

  for (const one of await fc.sample(value, { numRuns: 3000 })) {
    const text = valueText(one, Infinity);
    if (seen.has(text)) expect(isDeepStrictEqual(one, seen.get(text))).toBe(true);
    seen.set(text, one);
  }
  expect(seen.size).toBeGreaterThan(1000);
});
