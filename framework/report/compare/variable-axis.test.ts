import { expect, test } from 'vitest';
import { variableAxis } from './variable-axis.ts';

const CRASHES = ['none', 'leader@1s..2s', 'minority@1s..2s', 'majority@1s..2s', 'all@1s..2s'];

test('a long name is broken into lines', () => {
  const { ticks, label } = variableAxis('crash', CRASHES, 460);

  expect(ticks.map((i) => label!(i).join(''))).toEqual(CRASHES);
});

test('names that cannot fit are numbered, and listed in a key', () => {
  const { label, key } = variableAxis('crash', CRASHES, 200);

  expect([label!(2), key[2]]).toEqual([['#3'], '#3 minority@1s..2s']);
});

test('latencies are placed to scale only if they have the same target', () => {
  const { shareOf } = variableAxis('latency', ['none', 's0=1s', 's0=250..750ms'], 460);

  expect(shareOf(2)).toBeCloseTo(0.5);
  expect(variableAxis('latency', ['s0=5ms', 's1=9ms'], 460).isNumeric).toBe(false);
});
