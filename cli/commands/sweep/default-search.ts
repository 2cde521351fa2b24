import { seedsIn } from '../../../framework/definitions/define/seed-range.ts';
import type { SweepJob } from '../../running/sweep-runs.ts';
import type { Runs } from '../../runs.ts';

/**
 * Returns true if a sweep searches for faults without being asked to. Only a run shows whether a
 * script checks its own, so this runs the first seed of the whole sweep, which all shards share.
 */
export async function searchesByDefault(runs: Runs, { whole }: SweepJob): Promise<boolean> {
  if (runs.info.isSearched !== true) return false;
  const [seed] = seedsIn(whole);
  const first = await runs.run({ from: { seed: seed! }, isTraced: false, tracesConsole: true });
  return first?.result.untried?.isScripted !== true;
}
