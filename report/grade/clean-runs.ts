/** Minimum number of passing runs from which a useful bound on the failure rate follows. */
const FEW = 30;

/**
 * Describes the bound on the failure rate that `runs` passing runs support. By the rule of three, a
 * failure rate of 3 / `runs` would have been observed with 95% probability.
 */
export function cleanRunsText(runs: number): string {
  const clean = `${runs} clean ${runs === 1 ? 'run' : 'runs'}`;
  if (runs < FEW) return `${clean}: too few to say how rare a failure is (--count runs more)`;
  return `${clean}: a failure of such runs is probably rarer than 1 in ${Math.floor(runs / 3)}`;
}
