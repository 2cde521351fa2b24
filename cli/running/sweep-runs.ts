import { identityOf } from '../../framework/harness/judge/result.ts';
import { seedCount, type SeedRange } from '../../framework/harness/define/seed-range.ts';
import type { SweepHeader } from '../../framework/harness/files/sweep-file.ts';
import {
  type EndedSweep,
  drifted,
  groupKey,
  type FailureGroup,
  type SweepSummary,
} from '../../framework/harness/sweep/summary.ts';
import { runFolder, writeRun } from '../../framework/report/store/node-output-folder.ts';
import { Lock } from '../../framework/report/store/node-lock.ts';
import {
  sideBySide,
  sweepName,
  sweepPath,
  SweepWriter,
  type StoredSweep,
} from '../../framework/report/store/node-sweep-file.ts';
import {
  unlessClosed,
  WorkersClosed,
  type WorkerCount,
} from '../../framework/harness/workers/node-workers.ts';
import type { Reporter } from '../reporters/reporter.ts';
import { earlierSweep, failedRounds } from './saved-sweep.ts';
import { failureBlock } from '../../framework/report/text/run.ts';
import { tracedRun } from '../../framework/report/text/node-explained-failure.ts';
import { printExplainedOutcome } from '../terminal/print-outcome.ts';
import { print } from '../terminal/output.ts';
import { textWidth } from '../../framework/report/text/node-width.ts';
import { roundsOf, runRounds, targetOfTest, type HuntPlan, type Round } from './hunt.ts';
import { Runs } from '../runs.ts';
import { sweepHeader, type SweepPart } from './sweep-header.ts';
import { SweepProgress } from '../reporters/sweep-progress.ts';
import { takeWhile } from '../../framework/harness/lists.ts';
import type { TargetOptions } from '../options/target-options.ts';

/** The seeds and limits for sweeping one scenario. */
export interface SweepJob extends SweepPart {
  /** The `performance.now()` time after which no new seed starts. Default: no limit. */
  readonly untilMs?: number | undefined;
  /** Stops the sweep after this many failures. Default: no limit. */
  readonly bail?: number | undefined;
  /** Runs only these rounds, and writes no sweep file. Default: the whole range. */
  readonly rounds?: readonly Round[] | undefined;
  /** Whether to continue a saved sweep with the same settings. Default: start again. */
  readonly isResumed?: boolean | undefined;
  /** The sweep's place in a comparison. Default: it stands alone. */
  readonly row?: SweepHeader['row'];
}

/** Describes a sweep of a range that is not sharded. */
export function wholeRange(range: SeedRange): SweepPart {
  return { range, whole: range };
}

/** The file that a sweep writes, with its header and any results to resume from. */
export interface SweepPlace {
  readonly part: SweepPart;
  readonly path: string;
  readonly header: SweepHeader;
  /** The saved sweep to resume. */
  readonly before: StoredSweep | undefined;
}

/**
 * Chooses the file for a sweep.
 * @throws FileError if a different sweep would be resumed
 */
export function placeOf(runs: Runs, job: SweepJob): SweepPlace {
  const { info } = runs;
  const part = info.once ? wholeRange({ ...job.range, last: job.range.first }) : job;
  const header = { ...sweepHeader(runs, part), ...(job.row && { row: job.row }) };
  const paths = sideBySide(sweepPath(sweepName(header), job.shard));
  const before = job.isResumed === true ? earlierSweep(paths, header) : undefined;
  const path = before?.path ?? paths.find((one) => !Lock.isTaken(one)) ?? paths[0]!;
  return { part, path, header, before };
}

/**
 * Runs seeds until all are done or the time is up. Each result is appended to the sweep file, in
 * seed order.
 */
export async function sweep(
  runs: Runs,
  job: SweepJob,
  interrupted: AbortSignal,
  reporter: Reporter,
): Promise<EndedSweep> {
  const { part, path, header, before } = placeOf(runs, job);
  const { untilMs = Infinity, bail = Infinity } = job;
  const { rounds, hunt } = job;
  const count = rounds?.length ?? seedCount(part.range);
  // If only selected seeds run, do not require coverage probes or a minimum of activity, because a
  // few seeds cannot be expected to reach them.
  const demands = rounds === undefined ? header : { ...header, probes: [], atLeast: {} };
  const progress = new SweepProgress(demands, reporter, count);
  const startedMs = performance.now();
  const isBailed = (): boolean => progress.failures >= bail;
  // Count all saved results, even those past the --bail limit, so that no work is lost.
  for (const result of before?.results() ?? []) progress.add(result);
  progress.goOn();
  const file = rounds === undefined ? openFile(path, header, before) : undefined;
  const shouldContinue = (): boolean =>
    !isBailed() && !interrupted.aborted && performance.now() <= untilMs;
  const left = { ...part.range, first: part.range.first + progress.done };
  const planned = rounds ?? roundsOf(runs.info.name, hunt, left, part.whole);
  const results = runRounds(runs, takeWhile(planned, shouldContinue), {
    hunt,
    untilMs,
    count: count - progress.done,
    hasEnded: (test) => progress.hasEnded(test),
  });
  for await (const result of results) {
    // An undefined result always means that the sweep was interrupted.
    if (result === undefined) break;
    file?.add(result);
    progress.add(result);
    // Once --bail stops the sweep, discard the seeds that other workers are still running, so that
    // the result does not depend on --jobs.
    if (isBailed()) break;
  }
  const sum: SweepSummary = {
    ...progress.summary(interrupted.aborted),
    wallMs: Math.round(performance.now() - startedMs),
    ...(isBailed() && progress.done < count && { isBailed: true }),
  };
  const open = groupOpener(runs, hunt);
  const { summary, folders } = interrupted.aborted
    ? { summary: sum, folders: new Map<string, string>() }
    : await recordFailures(open, sum);
  file?.end(summary);
  const explained = summary.groups
    .map(({ smallest }) => smallest)
    .filter((result) => !interrupted.aborted && result.verdict !== 'pass');
  const ended = progress.end(summary, folders, explained);
  await reporter.onExplain?.(ended, async (result, folder, notes) => {
    const own = await open(summary.groups.find(({ smallest }) => smallest === result)!);
    const traced = own && (await tracedRun(own, { result }));
    if (traced === undefined) print(failureBlock(result, folder, textWidth(), notes));
    else await printExplainedOutcome(own!, traced, { folder, notes });
  });
  runs.reportInterruptedSeeds();
  return ended;
}

/** Opens the target in which a group's smallest run has failed. Undefined if interrupted. */
type OpenGroup = (group: FailureGroup) => Promise<Runs | undefined>;

function groupOpener(runs: Runs, hunt: HuntPlan | undefined): OpenGroup {
  return async ({ tests }) => {
    if (hunt === undefined) return runs;
    const { scenario, options } = tests ? targetOfTest(hunt, tests[0]!, runs.options) : runs;
    return await Runs.next(runs, scenario, options, runs.interrupted).catch(
      unlessClosed(undefined),
    );
  };
}

function openFile(path: string, header: SweepHeader, before: StoredSweep | undefined): SweepWriter {
  return before === undefined ? SweepWriter.create(path, header) : SweepWriter.goOn(before);
}

/** Several scenarios to sweep. */
export interface Sweeps {
  /** Number of workers. */
  readonly jobs: WorkerCount;
  readonly scenarios: readonly string[];
  /** Returns the job for a scenario. It is called just before that scenario is swept. */
  job(scenario: string): SweepJob;
  readonly options: TargetOptions;
  /** Whether to run only the seeds that failed in each scenario's last sweep. */
  readonly isOnlyFailed?: boolean | undefined;
  /** Called after each scenario is opened. */
  opened?(runs: Runs): Promise<void> | void;
  /** Returns the tests to run between the seeds of a scenario. */
  huntOf?(runs: Runs): Promise<HuntPlan | undefined>;
}

/**
 * Sweeps scenarios one after another in the same workers, until interrupted. A scenario in which no
 * seed finished yields nothing.
 */
export async function* sweepEach(
  sweeps: Sweeps,
  interrupted: AbortSignal,
  reporter: Reporter,
): AsyncGenerator<EndedSweep, void, void> {
  const { jobs, scenarios, options } = sweeps;
  let runs: Runs | undefined;
  try {
    for (const scenario of scenarios) {
      runs = await Runs.next(runs, scenario, options, interrupted, jobs);
      await sweeps.opened?.(runs);
      const hunt = await sweeps.huntOf?.(runs);
      const job = { ...sweeps.job(scenario), hunt };
      // A scenario that needs only one run is run by the first shard, and skipped by the others.
      if (runs.info.once && (job.shard?.index ?? 1) > 1) {
        process.stderr.write(`Skipping ${runs.info.name}: it runs only once, in the first shard\n`);
        continue;
      }
      const rounds =
        sweeps.isOnlyFailed === true ? failedRounds(placeOf(runs, job).header) : undefined;
      if (rounds?.length === 0) {
        process.stderr.write(`${runs.info.name}: no seed failed in the last sweep\n`);
        continue;
      }
      const ended = await sweep(runs, { ...job, rounds }, interrupted, reporter);
      if (ended.summary.seeds > 0) yield ended;
    }
  } catch (error) {
    if (!(error instanceof WorkersClosed)) throw error;
  } finally {
    await runs?.close();
  }
}

/**
 * Reruns the smallest failure of each kind with a trace, and saves it. This also checks
 * determinism: if a failure does not repeat, the sweep is marked as nondeterministic.
 */
async function recordFailures(
  open: OpenGroup,
  summary: SweepSummary,
): Promise<Pick<EndedSweep, 'summary' | 'folders'>> {
  const folders = new Map<string, string>();
  for (const group of summary.groups) {
    const { smallest, tests } = group;
    const { seed, digest } = smallest;
    if (digest === '') continue;
    const runs = await open(group);
    if (runs?.info.once === true) continue;
    const again = await runs?.run({ from: { seed }, isTraced: true });
    if (again === undefined) break;
    const folder = writeRun(runFolder(summary.scenario, groupKey(group)), again);
    if (folder !== undefined) folders.set(groupKey(group), folder);
    const isSame = identityOf(again.result) === identityOf(smallest);
    const run = tests === undefined ? `seed ${seed}` : `seed ${seed} of ${tests[0]}`;
    const drift = `${run} (digest ${digest}) gave a different result when it was run again`;
    if (!isSame) return { summary: drifted(summary, drift), folders };
  }
  return { summary, folders };
}
