import type { ChangeName } from '../../framework/harness/define/upgrade.ts';
import type { PartName } from '../../framework/harness/run/earlier-parts.ts';
import { type Env, type PartOrigin, runPredates as predatesAnyChange } from '../../sim/index.ts';

/**
 * Returns true if a node runs a plan that was stored before a change of one of its parts. Unlike
 * the simulator's function, it accepts only the names that the harness knows.
 */
export const runPredates: (
  env: Env,
  change: ChangeName,
  part: PartName,
  origin?: PartOrigin,
) => boolean = predatesAnyChange;
