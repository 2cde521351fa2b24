import { expect, test } from 'vitest';
import { endingOf, windowAround } from './code-window.ts';
import type { RawRecord } from './raw-trace.ts';

/** Returns the start of the next window, in s, for a run of 30 s with one record per second. */
function nextStart(limits: readonly number[], failure: number): number | undefined {
  const records = Array.from({ length: 31 }, (_, second) => ({
    kind: limits.includes(second) ? 'code-limit' : 'handle',
    ns: second * 1e9,
  })) as RawRecord[];
  const window = windowAround(records, endingOf({ virtualMs: 30_000 }), failure * 1e9);
  return window && window.fromNs / 1e9;
}

test('a run is not repeated if the code of its failure was recorded', () => {
  expect([nextStart([3], 2), nextStart([3], 30)]).toEqual([undefined, undefined]);
});

test('the next window ends at a failure that fell into a gap', () => {
  expect([nextStart([3], 15), nextStart([3, 28], 30), nextStart([28], 30)]).toEqual([12, 27, 28]);
});
