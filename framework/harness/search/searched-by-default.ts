import type { Plan } from '../../definitions/define/plan.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';

/** The seeds whose plans show whether a scenario has its own faults. */
const SEEDS = Array.from({ length: 10 }, (_, i) => String(i + 1));

/**
 * Returns true if `testProperty` and `sweep` search for faults without being asked to. They do not
 * if the scenario has its own faults, because its checks may assume that there are no others. The
 * caller must also make a first run, whose `untried.isScripted` reveals the faults of a script.
 * @param draw draws a plan without the faults that options add to the scenario's own
 */
export function isSearchedByDefault(
  { autoFaults, lab, contract }: Scenario,
  draw: (seed: string) => Plan,
): boolean {
  if (autoFaults !== undefined) return true;
  if (lab !== undefined || contract !== undefined) return false;
  return SEEDS.every((seed) => draw(seed).faults.length === 0);
}
