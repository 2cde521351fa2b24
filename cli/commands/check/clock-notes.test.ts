import { expect, test } from 'vitest';
import { clockNotes } from './clock-notes.ts';

const historyOf = (...calls: (readonly [string, number])[]) =>
  calls.map(([clientId, call], i) => ({ clientId, call, input: {}, metadata: { line: i + 1 } }));

test("names the line on which a client's timestamps go back", () => {
  expect(clockNotes(historyOf(['a', 20], ['b', 30], ['a', 10]))).toEqual([
    { line: 3, message: expect.stringMatching(/"a" go back from 20 on line 1 to 10/) },
  ]);
});

test('accepts a file that lists one client after another', () => {
  expect(clockNotes(historyOf(['a', 20], ['a', 30], ['b', 10]))).toEqual([]);
});
