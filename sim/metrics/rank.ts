/**
 * Returns the nearest rank of a quantile among `count` values, starting at 1. Thousandths are
 * integers, so that 99.9% of 1000 is exactly 999.
 */
export function nearestRank(count: number, perMille: number): number {
  return Math.max(1, Math.ceil((count * perMille) / 1000));
}
