import { expect, test } from 'vitest';
import { compareWithSaved } from './saved-failure.ts';

test.each([
  ['AssertionError: counted twice', 'same failure'],
  ['counted twice', 'same failure'],
  ['lost an update', 'different'],
])('an assertion that 0.23.0 saved as a crash is compared with "%s"', (reason, match) => {
  const signature = 'uncaught error: AssertionError: counted twice';
  const result = { verdict: 'violation', expected: 'pass', check: 'scenario', reason } as const;

  expect(compareWithSaved({ verdict: 'crash', signature }, result)).toBe(match);
});
