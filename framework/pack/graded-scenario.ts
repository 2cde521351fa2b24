import type { Scenario } from '../definitions/define/scenario.ts';

/** How `grade` runs and scores a scenario of a system. A lab has a table of tests instead. */
export interface Grading {
  /**
   * False if `grade` leaves out the scenario, for example because a correct implementation of the
   * contract may fail it. Default: true.
   */
  readonly isGraded?: boolean | undefined;
  /**
   * True for a system's scenario without faults. A solution that fails it with every seed earns no
   * points for the system. Default in `defineSystem`: true for the scenario `PREFIX/quiet`.
   */
  readonly isBaseline?: boolean | undefined;
  /** True if `grade` spends most of the scenario's runs on a search for faults. Default: false. */
  readonly isSearched?: boolean | undefined;
  /** Multiplies the number of seeds that `grade` runs of this scenario. Default: 1. */
  readonly seedFactor?: number | undefined;
  /** The part of the system's lab in which `grade` scores this scenario. Default: the main part. */
  readonly part?: string | undefined;
}

/** A scenario of a pack. */
export type GradedScenario = Scenario & Grading;
