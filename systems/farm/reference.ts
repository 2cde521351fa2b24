import type { FarmCoordinator, FarmMachine } from './contract.ts';
import { Coordinator } from './coordinator.ts';
import { type FarmRules, farmRules } from './rules.ts';

/** The replaceable parts of FaRM. */
export interface FarmLayers {
  /**
   * The function that an implementation exports. Only the reference implementation uses `rules`.
   */
  readonly makeFarmCoordinator: (machine: FarmMachine, rules: FarmRules) => FarmCoordinator;
  readonly rules: FarmRules;
}

export const farmLayers: FarmLayers = {
  makeFarmCoordinator: (machine, rules) => new Coordinator(machine, rules),
  rules: farmRules,
};
