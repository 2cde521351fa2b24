/** Decides whether the code must recover on a harsh network in a run that a user has set up. */
import { profileByName } from '../../../sim/index.ts';
import { profileFaults } from '../../definitions/define/environment.ts';
import { parseParams } from '../../definitions/define/params.ts';
import type { JsonObject } from '../../definitions/define/plan.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import type { Experiment } from './settings.ts';

/**
 * The largest settings that the benchmark of fair verdicts tries. Beyond them, a correct
 * implementation may need a healthy network to work off its backlog.
 */
export const PROVEN = { servers: 7, clients: 8, timeMs: 10_000, rate: 30 } as const;

/** That benchmark multiplies or divides the default of a parameter by at most this factor. */
export const PROVEN_FACTOR = 3;

/** Returns true if a profile is harsh, and one of `others` does the same harm in the same style. */
export function isAsHarshAs(profile: string, others: readonly string[]): boolean {
  const harmOf = (name: string): string => {
    const one = profileByName(name);
    return JSON.stringify(profileFaults(one).map((fault) => [one.style, fault]));
  };
  return harmOf(profile) !== '[]' && others.map(harmOf).includes(harmOf(profile));
}

/**
 * Returns true if the reference implementation is known to recover on the scenario's own networks
 * with these settings.
 * @param given the parameters that the user has set by name
 */
export function isProvenLoad(
  scenario: Scenario,
  experiment: Experiment | undefined,
  given: JsonObject,
): boolean {
  if (scenario.experiment?.isBenchmarked !== true) return false;
  const defaults = parseParams(scenario, {});
  const isNearDefault = ([name, value]: readonly [string, unknown]): boolean => {
    const usual = defaults[name];
    // The benchmark tries every value of a choice, but not every range or number without a default.
    if (typeof value !== 'number' || typeof usual !== 'number' || usual <= 0)
      return value === usual || !/\d/.test(JSON.stringify(value) ?? '');
    return value >= usual / PROVEN_FACTOR && value <= usual * PROVEN_FACTOR;
  };
  const settings = Object.keys(PROVEN) as (keyof typeof PROVEN)[];
  return (
    settings.every((name) => (experiment?.[name] ?? 0) <= PROVEN[name]) &&
    Object.entries(given).every(isNearDefault)
  );
}
