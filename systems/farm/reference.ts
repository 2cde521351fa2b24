import type { FarmCoordinator, FarmMachine } from './contract.ts';
import { Coordinator } from './coordinator.ts';
import { type FarmRules, farmRules } from './rules.ts';

/** The parts of FaRM that a known bug or a user's code can replace. */
export interface FarmLayers {
  /**
   * Creates a machine's coordinator. A user's implementation exports this function, and can ignore
   * `rules`, through which known bugs change the reference implementation.
   */
  readonly makeFarmCoordinator: (machine: FarmMachine, rules: FarmRules) => FarmCoordinator;
  readonly rules: FarmRules;
}

export const farmLayers: FarmLayers = {
  makeFarmCoordinator: (machine, rules) => new Coordinator(machine, rules),
  rules: farmRules,
};
