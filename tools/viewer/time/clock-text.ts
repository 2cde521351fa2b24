/** Times from this one on are shown in seconds instead of milliseconds. */
const SECONDS_FROM_US = 10_000_000;

/**
 * Formats a virtual time as every view shows it, such as `468.9 ms` or `12.310 s`.
 * @param stepUs if given, the text has just enough decimals to distinguish times this far apart, as
 *   in `469 ms` and `468.913 ms`
 * @param latestUs the latest of the times that must have the same unit, such as those of one axis
 */
export function clockText(us: number, stepUs?: number, latestUs: number = us): string {
  const isSeconds = Math.max(us, latestUs) >= SECONDS_FROM_US;
  const unitUs = isSeconds ? 1_000_000 : 1000;
  const step = stepUs ?? (isSeconds ? 1000 : 100);
  let decimals = 0;
  for (let unit = unitUs; unit > 1 && step % unit !== 0; unit /= 10) decimals++;
  return `${(us / unitUs).toFixed(decimals)} ${isSeconds ? 's' : 'ms'}`;
}
