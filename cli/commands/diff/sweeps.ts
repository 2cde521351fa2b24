import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { sweepChanges, type SweepChanges } from '../../../framework/report/diff/sweep-changes.ts';
import { StoredSweep } from '../../../framework/report/store/node-sweep-file.ts';
import { counted } from '../../../framework/report/text/words.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { jobsFor } from '../../options/jobs.ts';
import { ProgressLine } from '../../terminal/progress.ts';
import { Runs } from '../../runs.ts';
import { optionsOfWords } from '../../options/fixture-options.ts';
import { sweptSeed } from '../../../framework/definitions/define/run-seed.ts';

/** Returns true if the arguments are sweep files rather than runs. */
export function areSweeps(paths: readonly string[]): boolean {
  return paths.some((what) => /\.jsonl$/i.test(what));
}

/**
 * Compares a saved sweep with another one, or with a new run of its seeds. Returns undefined if
 * interrupted.
 * @throws UsageError, FileError
 */
export async function diffSweeps(
  paths: readonly string[],
  interrupted: AbortSignal,
): Promise<SweepChanges | undefined> {
  const [before, after] = paths.map((what) => StoredSweep.open(what)) as [
    StoredSweep,
    StoredSweep?,
  ];
  if (paths.length > 2)
    throw new UsageError(`cannot compare ${paths.length} sweeps; give one or two`);
  const { scenario } = before.header;
  if (after === undefined) {
    const old = wholeResults(before);
    const now = await rerunSweep(before, old, interrupted);
    return now && sweepChanges(scenario, old, now);
  }
  if (after.header.scenario !== scenario) {
    const names = `${scenario} and ${after.header.scenario}`;
    throw new UsageError(`cannot compare sweeps of different scenarios: ${names}`);
  }
  return sweepChanges(scenario, wholeResults(before), wholeResults(after));
}

/** @throws FileError if results may be missing, which a comparison would take for unchanged ones */
function wholeResults(sweep: StoredSweep): RunResult[] {
  const results = [...sweep.results()];
  if (results.length === 0 && sweep.summary?.isBailed === true)
    throw new FileError(sweep.path, 'has no seed to compare, because --bail has stopped it early');
  if (sweep.summary?.seeds === results.length) return results;
  throw new FileError(
    sweep.path,
    `is unfinished or damaged after ${counted(results.length, 'seed')}; ` +
      'repeat its sweep with --resume, and then compare',
  );
}

/** Reruns the seeds of a saved sweep with its options and the current code. */
async function rerunSweep(
  { header }: StoredSweep,
  saved: readonly RunResult[],
  interrupted: AbortSignal,
): Promise<RunResult[] | undefined> {
  const seeds = saved.map(sweptSeed);
  const options = optionsOfWords(header.options);
  const runs = await Runs.open(header.target, options, interrupted, jobsFor({}, seeds.length));
  const status = new ProgressLine();
  const results: RunResult[] = [];
  try {
    for await (const result of runs.results(seeds)) {
      if (result === undefined) return undefined;
      results.push(result);
      status.show(`${header.scenario}  rerunning seed ${results.length} of ${seeds.length}`);
    }
  } finally {
    status.stop();
    await runs.close();
  }
  return results;
}
