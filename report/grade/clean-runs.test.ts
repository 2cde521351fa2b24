import { expect, test } from 'vitest';
import { cleanRunsText } from './clean-runs.ts';

test.each([30, 31, 300, 10_001])('%i runs miss what they rule out once in 20 at most', (runs) => {
  const among = Number(/rarer than 1 in (\d+)$/.exec(cleanRunsText(runs))![1]);
  const missed = (1 - 1 / among) ** runs;

  expect(missed).toBeLessThan(0.05);
  expect(missed).toBeGreaterThan(0.03);
});

test('a few runs are said to prove little', () => {
  expect(cleanRunsText(1)).toMatch(/^1 clean run: too few/);
});
