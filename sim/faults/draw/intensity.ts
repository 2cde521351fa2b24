import type { Random } from '../../random/random.ts';

/**
 * Draws an integer from `least` to `most` on a roughly logarithmic scale. Each doubling is equally
 * likely, because bugs can hide at any order of magnitude.
 */
export function drawIntensity(random: Random, least: number, most: number): number {
  let top = least;
  const steps: number[] = [];
  while (top < most) {
    top = Math.min(most, top * 2);
    steps.push(top);
  }
  if (steps.length === 0) return least;
  const hi = random.pick(steps);
  return random.between(Math.max(least, hi >> 1), hi);
}
