import { seedsIn } from '../../../framework/definitions/define/seed-range.ts';
import type { FixtureOptions } from '../../options/fixture-options.ts';
import type { SweepJob } from '../../running/sweep-runs.ts';
import type { Runs } from '../../runs.ts';

/**
 * Returns the options of the search that a sweep makes if the user has not passed `--faults`.
 * @throws WorkerError if the first seed shows that the scenario must say whether to search. Any
 *   later run can show that too, but by then the sweep has replaced the results of the last one
 */
export async function defaultSearch(runs: Runs, { whole }: SweepJob): Promise<FixtureOptions> {
  if (runs.info.declaresSearch !== true) {
    const [seed] = seedsIn(whole);
    const job = { isTraced: false, tracesConsole: true, rejectsOwnFaults: true };
    await runs.run({ from: { seed: seed! }, ...job });
  }
  return { ...runs.options, faults: 'auto', isSearchUnasked: true };
}
