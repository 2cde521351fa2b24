/** Shrinks a failed run for its report, and saves the smaller plan. */
import { failureKey } from '../../definitions/judge/failure-key.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { identityOf, type RunResult } from '../../definitions/judge/result.ts';
import type { Repeatable } from '../../harness/job/record-run.ts';
import type { Job, JobReport } from '../../harness/job/job.ts';
import type { ShrinkProgress, Shrunk } from '../../harness/shrink/shrink-plan.ts';
import { shrinkForReport, type Runs } from '../../harness/shrink/shrink-run.ts';
import { limitOf } from '../../loader/workers/node-limits.ts';
import { describeThrown } from '../../../sim/index.ts';
import { writeShrunkPlan } from './node-output-folder.ts';
import { ShrinkingFile } from './node-shrinking-file.ts';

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
 * An earlier command's result is reused if the code and both runs are still the same.
 * @param folder the folder of the original run, in which the smaller plan is saved
 */
export async function smallerRun(
  runs: Runs,
  run: Repeatable | JobReport,
  folder: string | undefined,
  { interrupted, runAfterInterrupt, seen }: Shrinking,
): Promise<SmallerRun | 'out of time' | undefined> {
  const { plan, result } = run;
  const cpu = { usedMs, maxMs: cpuLimitMs() };
  const store =
    folder === undefined
      ? undefined
      : plan && new ShrinkingFile(plan, result, runs.info.codeHash, cpu.maxMs);
  const trace = async (shrunk: Shrunk, identity?: string): Promise<SmallerRun | undefined> => {
    const from = { plan: shrunk.plan };
    const job: Job = { from, isTraced: true, tracesConsole: true, omitsLoop: true };
    const report = (await runs.run(job)) ?? (await runAfterInterrupt?.(job));
    // Code that depends on earlier runs may now fail in another way. Its original run still stands.
    if (report?.plan === undefined || failureKey(report.result) !== failureKey(result))
      return undefined;
    if (identity !== undefined && identity !== identityOf(report.result)) return undefined;
    return { shrunk, report, file: folder && writeShrunkPlan(folder, report.plan) };
  };
  const saved = store?.read();
  if (saved !== undefined) {
    if (saved.shrunk === undefined) return undefined;
    const known = await trace(saved.shrunk, saved.identity);
    if (known !== undefined) return known;
  }
  const isStopped = (): boolean => interrupted.aborted;
  let shrunk: Shrunk | 'out of time' | undefined;
  try {
    shrunk = await shrinkForReport(runs, run, cpu, { isStopped, seen });
  } catch (error) {
    // The verdict and the original run stand, even if shrinking fails.
    process.stderr.write(`The run was not shrunk: ${describeThrown(error).message}\n`);
    return undefined;
  }
  if (shrunk === 'out of time') return shrunk;
  const smaller = shrunk && (await trace(shrunk));
  if (isStopped()) return smaller;
  if (shrunk === undefined) store?.write({});
  else if (smaller !== undefined)
    store?.write({ shrunk, identity: identityOf(smaller.report.result) });
  return smaller;
}

/** Returns the smaller plan that an earlier report of the same run and code has shown, if any. */
export function shownPlan({ info }: Runs, plan: Plan, result: RunResult): Plan | undefined {
  return new ShrinkingFile(plan, result, info.codeHash, cpuLimitMs()).read()?.shrunk?.plan;
}

function cpuLimitMs(): number | undefined {
  return limitOf('FAULTLAB_SHRINK_MS', 'ms', 100, 3_600_000);
}

/** Returns the CPU time of this process, which includes its workers. */
function usedMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
