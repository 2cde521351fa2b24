import { expect, test } from 'vitest';
import { writtenDifferences } from './compaction.ts';

const [a, b, c] = ['a', 'b', 'c'].map((command) => ({ command }));

test.each([
  ['a truncation', { log: [a, b, c] }, { log: [a, b] }, [c]],
  ['a shift', { log: [a, b, c] }, { log: [b, c] }, []],
  ['a snapshot', { log: [a, b], snapshot: 1 }, { log: [a], snapshot: 2 }, []],
  ["a merge of the reference's records", [{ v: [1, 0] }, { l: [1, [[1]]] }], [{ s: [1, 1] }], []],
])('the entries that are lost by %s', (_name, old, value, lost) => {
  const found = writtenDifferences(old, value, 'raft/state');

  expect(found).not.toEqual([]);
  expect(found.filter((one) => one.value === undefined).map((one) => one.old)).toEqual(lost);
});
