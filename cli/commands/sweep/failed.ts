import { existsSync } from 'node:fs';
import type { SweepHeader } from '../../../harness/files/sweep-file.ts';
import { isAsExpected } from '../../../harness/judge/result.ts';
import { StoredSweep, sweepPath } from '../../../report/store/node-sweep-file.ts';
import { UsageError } from '../../terminal/errors.ts';

/**
 * Returns the seeds that failed in the last saved sweep of a scenario.
 * @throws UsageError if there is no saved sweep, or it had different options
 */
export function failedSeeds({ scenario, settings }: SweepHeader): string[] {
  const path = sweepPath(scenario);
  const last = existsSync(path) ? StoredSweep.openIfBegun(path) : undefined;
  if (last === undefined) {
    throw new UsageError(
      `--only-failed: there is no saved sweep of ${scenario}; run a sweep without this ` +
        'option first',
    );
  }
  if (last.header.settings !== settings) {
    const options = last.header.options.join(' ') || 'none';
    throw new UsageError(
      `--only-failed needs the same options as the last sweep, which had: ${options}`,
    );
  }
  return Array.from(last.results())
    .filter((result) => !isAsExpected(result))
    .map(({ seed }) => seed);
}
