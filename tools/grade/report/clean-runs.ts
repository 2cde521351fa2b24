/** Minimum number of passing runs from which a useful bound on the failure rate follows. */
const FEW = 30;

/**
 * Describes the bound on the failure rate that `runs` passing runs support. By the rule of three, a
 * failure rate of 3 / `runs` would have been observed with 95% probability.
 */
export function cleanRunsText(runs: number): string {
  const clean = `${runs} clean ${runs === 1 ? 'run' : 'runs'}`;
  if (runs < FEW) return `${clean}: too few to estimate a failure rate (use --count to run more)`;
  return `${clean}: the failure rate is probably below 1 in ${Math.floor(runs / 3)}`;
}
