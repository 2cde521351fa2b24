import { expect, test } from 'vitest';
import { PollPacer } from './poll-pacer.ts';

/** Makes 100 calls, each `gapMs` after the previous reply. Returns the delays of the replies. */
function delays(callAt: (i: number) => string, gapMs: number): number[] {
  const pacer = new PollPacer();
  let nowMs = 0;
  return Array.from({ length: 100 }, (_, i) => {
    const delayMs = pacer.delayMs(callAt(i), (nowMs += gapMs));
    nowMs += delayMs;
    return delayMs;
  });
}

test('a loop that repeats the same calls is slowed down until it gets a new reply', () => {
  const polling = delays((i) => (i === 98 ? 'a task' : ['ask', 'report'][i % 2]!), 2);
  expect([polling[50], polling[51], polling[97], polling[98], polling[99]]).toEqual([
    0, 23, 23, 0, 0,
  ]);
});

test('calls that differ, and a loop that sleeps, are not delayed', () => {
  expect(new Set([...delays(String, 2), ...delays(() => 'ask', 100)])).toEqual(new Set([0]));
});
