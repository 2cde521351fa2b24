import { expect, test } from 'vitest';
import type { Outcome } from '../../../sim/index.ts';
import { outcomeReader } from './invariant-outcomes.ts';

function read(...outcomes: Outcome[]): { problems: unknown[]; refusals: string[] } {
  const refusals: string[] = [];
  const problemIn = outcomeReader('bounded', (message) => refusals.push(message));
  return { problems: outcomes.flatMap((one) => problemIn(one) ?? []), refusals };
}

test.each([true, undefined])(
  'an invariant that returns %s holds until it says otherwise',
  (holds) => {
    expect(read(holds, holds, 'too large', false)).toEqual({
      problems: ['too large', expect.stringContaining('returned false')],
      refusals: [],
    });
  },
);

test('an invariant that returns both true and nothing is refused', () => {
  const advice = expect.stringMatching(
    /"bounded".*Return true wherever it holds or does not apply/,
  );

  expect(read(undefined, true).refusals).toEqual([advice]);
  expect(read(true, undefined).refusals).toEqual([advice]);
});
