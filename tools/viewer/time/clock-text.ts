/** Before this time, a tenth of a millisecond matters, because some runs are hardly longer. */
const EARLY_US = 10_000;

/**
 * Formats a virtual time in seconds, as the report's timeline does, such as `0.469 s`.
 * @param stepUs if given, the text has just enough decimals to distinguish times this far apart, as
 *   in `0.5 s` and `0.468913 s`
 */
export function clockText(us: number, stepUs?: number): string {
  const step = stepUs ?? (us < EARLY_US && us % 1000 !== 0 ? 100 : 1000);
  let decimals = 0;
  for (let unit = 1_000_000; unit > 1 && step % unit !== 0; unit /= 10) decimals++;
  return `${(us / 1_000_000).toFixed(decimals)} s`;
}
