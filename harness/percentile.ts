/** Returns the nearest-rank percentile of numbers in ascending order, or 0 if there are none. */
export function percentile(sorted: ArrayLike<number>, percent: number): number {
  // Thousandths are integers, so that 99.9% of 1000 is exactly 999.
  const rank = Math.ceil((sorted.length * Math.round(10 * percent)) / 1000);
  return sorted[Math.max(0, rank - 1)] ?? 0;
}
