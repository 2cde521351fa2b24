import { nearestRank } from '../../sim/metrics/rank.ts';

/** Returns the nearest-rank percentile of numbers in ascending order, or 0 if there are none. */
export function percentile(sorted: ArrayLike<number>, percent: number): number {
  return sorted[nearestRank(sorted.length, Math.round(10 * percent)) - 1] ?? 0;
}
