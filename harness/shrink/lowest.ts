/**
 * Binary-searches for the lowest integer from `least` to `value` that still fails. If failures are
 * not monotonic, the result is still either `value` or a number that fails.
 */
export async function lowest(
  value: number,
  least: number,
  stillFails: (lower: number) => Promise<boolean>,
): Promise<number> {
  if (value <= least) return value;
  if (await stillFails(least)) return least;
  let [tooLow, low] = [least, value];
  while (low - tooLow > 1) {
    const middle = Math.floor((tooLow + low) / 2);
    if (await stillFails(middle)) low = middle;
    else tooLow = middle;
  }
  return low;
}
