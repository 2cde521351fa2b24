import { expect, test } from 'vitest';
import { checkSteps, partOf } from './transaction.ts';

test.each(['k0', 'k12', 'k', '', 'alice', 'k-1', 'k0.5', 'k1e300', '🙂'])(
  'the key "%s" belongs to a partition',
  (key) => {
    expect([0, 1, 2]).toContain(partOf(key, 3));
  },
);

test('consecutive keys are in different partitions', () => {
  const parts = ['k8', 'k9', 'k10'].map((key) => partOf(key, 3));
  expect(new Set(parts).size).toBe(3);
});

test.each([
  [[], 'a transaction needs at least one step'],
  [Array.from({ length: 17 }, () => ({ key: 'k' })), 'may have at most 16 steps, got 17'],
  [[{ key: '' }], `a step's key must be a non-empty string, got ""`],
  [[{ key: 'k', multiply: 2 }], 'unknown operation "multiply"; the only operation is "add"'],
  [[{ key: 'k', add: 0.5 }], 'cannot add 0.5 to "k"; the amount must be an integer'],
])('the steps %j are rejected', (steps, message) => {
  expect(() => checkSteps(steps)).toThrow(message);
});
