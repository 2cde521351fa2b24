import { existsSync } from 'node:fs';
import { VERSION } from '../../framework/harness/define/version.ts';
import { FileError } from '../../framework/harness/files/file-error.ts';
import type { SweepHeader } from '../../framework/harness/files/sweep-file.ts';
import { StoredSweep, sweepPath } from '../../framework/report/store/node-sweep-file.ts';
import { differences } from '../../framework/harness/sweep/same-sweep.ts';
import { isAsExpected } from '../../framework/harness/judge/result.ts';
import type { Round } from './hunt.ts';
import { UsageError } from '../../framework/harness/judge/usage-error.ts';

/**
 * Finds the saved sweep among `paths` that matches the header. Undefined if no sweep is saved.
 * @throws FileError if there are only different sweeps, so that they are not overwritten
 */
export function earlierSweep(
  paths: readonly string[],
  header: SweepHeader,
): StoredSweep | undefined {
  const saved = paths.flatMap((path) => {
    return (existsSync(path) ? StoredSweep.openIfStarted(path) : undefined) ?? [];
  });
  const [first] = saved;
  const same = saved.find((one) => differences(one.header, header).length === 0);
  if (same !== undefined || first === undefined) return same;
  const { build, code, otherTests } = first.header;
  const isEdited =
    build !== header.build ||
    code !== header.code ||
    (otherTests && header.otherTests && otherTests.code !== header.otherTests.code);
  if (isEdited && differences(first.header, { ...header, build, code, otherTests }).length === 0) {
    const hasFailed = Array.from(first.results()).some(
      (result) => !isAsExpected(result) || result.otherRuns?.some(({ failure }) => failure),
    );
    const check = ' To see whether its failures are gone, use --only-failed without any seeds.';
    throw new FileError(
      first.path,
      'cannot be resumed because the code has changed. Omit --resume to start again.' +
        (hasFailed ? check : ''),
    );
  }
  const why = differences(first.header, header).join('; ');
  const message =
    `cannot be resumed because its options differ: ${why}. ` +
    'Omit --resume to start again, or repeat the earlier options.';
  throw new FileError(first.path, message);
}

/**
 * Returns the rounds with a failure in the last saved sweep, without the turns that passed.
 * @throws UsageError if there is no saved sweep, or it had different options
 */
export function failedRounds({ scenario, settings, otherTests }: SweepHeader): Round[] {
  const path = sweepPath(scenario);
  const last = existsSync(path) ? StoredSweep.openIfStarted(path) : undefined;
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
  warnIfOtherVersion(last.header.faultlab);
  return Array.from(last.results()).flatMap((result) => {
    const turns = (result.otherRuns ?? [])
      .filter(({ test, failure }) => failure !== undefined && otherTests?.planned.includes(test))
      .map(({ test, seed }) => ({ test, seed }));
    return isAsExpected(result) && turns.length === 0 ? [] : { seed: result.seed, turns };
  });
}

/** Warns if `--only-failed` repeats seeds that failed with another version of Faultlab. */
function warnIfOtherVersion(version: string): void {
  if (version === VERSION) return;
  process.stderr.write(
    `--only-failed: these seeds failed with Faultlab ${version}. They may give other runs with ` +
      `${VERSION}, so a pass does not show that a failure is fixed. To repeat a failure ` +
      'exactly, pass its saved folder to "faultlab replay".\n',
  );
}
