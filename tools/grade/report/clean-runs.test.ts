import { expect, test } from 'vitest';
import { cleanRunsText } from './clean-runs.ts';

test.each([30, 31, 300, 10_001])(
  '%i clean runs rule out the reported failure rate with 95% confidence',
  (runs) => {
    const among = Number(/below 1 in (\d+)$/.exec(cleanRunsText(runs))![1]);
    const missed = (1 - 1 / among) ** runs;

    expect(missed).toBeLessThan(0.05);
    expect(missed).toBeGreaterThan(0.03);
  },
);

test('the report warns that a few runs prove little', () => {
  expect(cleanRunsText(1)).toMatch(/^1 clean run: too few/);
});
