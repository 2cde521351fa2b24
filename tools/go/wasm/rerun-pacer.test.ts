import { expect, test } from 'vitest';
import { RerunPacer } from './rerun-pacer.ts';

test.each([
  ['map', [1000, 1000]],
  ['reduce', [1000, 0]],
])('a worker that repeats its %s tasks is delayed once per task', (phase, expected) => {
  const pacer = new RerunPacer();
  const round = (): number[] => ['a', 'b'].map((key) => pacer.delayMs(phase, key));
  const rounds = Array.from({ length: 32 }, round);

  expect(rounds.slice(29)).toEqual([[0, 0], expected, expected]);
});
