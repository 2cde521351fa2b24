/** Shrinks a failed run for its report, and saves the smaller plan. */
import { failureKey } from '../../harness/judge/failure-key.ts';
import type { Repeatable } from '../../harness/record/record-run.ts';
import type { Job, JobReport } from '../../harness/run/job.ts';
import type { ShrinkProgress, Shrunk } from '../../harness/shrink/shrink-plan.ts';
import { shrinkForReport, type Runs } from '../../harness/shrink/shrink-run.ts';
import { limitOf } from '../../harness/workers/node-limits.ts';
import { describeThrown } from '../../../sim/index.ts';
import { writeShrunkPlan } from '../store/node-output-folder.ts';

/** How a command lets a report shrink its failure. */
export interface Shrinking {
  /** Ends the shrinking with the smallest run so far. */
  readonly interrupted: AbortSignal;
  /**
   * Runs a job in new workers that ignore the interruption. Default: it discards the smaller run.
   */
  readonly runAfterInterrupt?: (job: Job) => Promise<JobReport | undefined>;
  readonly seen?: (progress: ShrinkProgress) => void;
}

export interface SmallerRun {
  readonly shrunk: Shrunk;
  /** The smaller run, with its trace. */
  readonly report: JobReport;
  /** The saved plan. Undefined if it was not saved. */
  readonly file: string | undefined;
}

/**
 * Returns a smaller run that fails in the same way, or else what {@link shrinkForReport} returns.
 * @param folder the folder of the original run, in which the smaller plan is saved
 */
export async function smallerRun(
  runs: Runs,
  run: Repeatable | JobReport,
  folder: string | undefined,
  { interrupted, runAfterInterrupt, seen }: Shrinking,
): Promise<SmallerRun | 'out of time' | undefined> {
  const isStopped = (): boolean => interrupted.aborted;
  const cpu = { usedMs, maxMs: limitOf('FAULTLAB_SHRINK_MS', 'ms', 100, 3_600_000) };
  const shrunk = await shrinkForReport(runs, run, cpu, { isStopped, seen }).catch(
    (error: unknown) => {
      // The verdict and the original run stand, even if shrinking fails.
      process.stderr.write(`The run was not shrunk: ${describeThrown(error).message}\n`);
    },
  );
  if (typeof shrunk !== 'object') return shrunk ?? undefined;
  const job: Job = { from: { plan: shrunk.plan }, isTraced: true, tracesConsole: true };
  const report = (await runs.run(job)) ?? (await runAfterInterrupt?.(job));
  // Code that depends on earlier runs may now fail in another way. Its original run still stands.
  if (report?.plan === undefined || failureKey(report.result) !== failureKey(run.result))
    return undefined;
  const file = folder === undefined ? undefined : writeShrunkPlan(folder, report.plan);
  return { shrunk, report, file };
}

/** Returns the CPU time of this process, which includes its workers. */
function usedMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
