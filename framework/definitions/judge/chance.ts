/** The statistical test behind the verdict `vacuous`. */

/** A minimum of activity claims that at least this share of a scenario's runs reach it. */
const SHARE = 1 / 3;

/** The probability below which a shortfall is not put down to chance. */
const SIGNIFICANCE = 1 / 2000;

/**
 * Returns true if so few runs have reached a minimum that chance cannot explain it. This is a
 * one-sided binomial test.
 *
 * Minimums are meant for the median, but are tested against a third of the runs. The margin covers
 * scenarios with many minimums, and correct code that is a little less active than the reference.
 */
export function isTooRare(reached: number, runs: number): boolean {
  if (reached >= runs * SHARE) return false;
  // The terms are computed as logarithms, because they underflow in a large sweep.
  let logTerm = runs * Math.log(1 - SHARE);
  let probability = Math.exp(logTerm);
  for (let k = 1; k <= reached; k++) {
    logTerm += Math.log((((runs - k + 1) / k) * SHARE) / (1 - SHARE));
    probability += Math.exp(logTerm);
  }
  return probability < SIGNIFICANCE;
}
