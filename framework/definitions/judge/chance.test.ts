import { expect, test } from 'vitest';
import { isTooRare } from './chance.ts';

/** Returns the highest probability of a false alarm among all sweeps of up to 1,000 seeds. */
function worstFalseAlarm(share: number): number {
  let worst = 0;
  // The probability of each number of runs that reach the minimum, by Pascal's rule.
  let odds = [1];
  for (let runs = 1; runs <= 1000; runs++) {
    const before = odds;
    odds = [...before, 0].map((p, k) => p * (1 - share) + (before[k - 1] ?? 0) * share);
    let alarm = 0;
    for (let k = 0; isTooRare(k, runs); k++) alarm += odds[k]!;
    worst = Math.max(worst, alarm);
  }
  return worst;
}

test('ten minimums that 40% of runs reach raise a false alarm in under 1 of 1,000 sweeps', () => {
  expect(10 * worstFalseAlarm(0.4)).toBeLessThan(0.001);
});

test.each([
  [0, 20, true],
  [1, 20, false],
  [18, 100, true],
  [19, 100, false],
  [300_000, 1_000_000, true],
  [333_000, 1_000_000, false],
])('%i of %i runs is too rare: %s', (reached, runs, isRare) => {
  expect(isTooRare(reached, runs)).toBe(isRare);
});
