/** Fewer runs than these bound nothing that is worth saying. */
const FEW = 30;

/**
 * What runs without a failure prove. By the rule of three: a failure that came in 3 of so many runs
 * on average would have shown with a chance of 95 %.
 */
export function cleanRunsText(runs: number): string {
  const clean = `${runs} clean ${runs === 1 ? 'run' : 'runs'}`;
  if (runs < FEW) return `${clean}: too few to say how rare a failure is (--count runs more)`;
  return `${clean}: a failure of such runs is probably rarer than 1 in ${Math.floor(runs / 3)}`;
}
