/** Shrinks a failed run of a loaded target, on any platform. */
import type { Plan } from '../define/plan.ts';
import type { RunResult } from '../judge/result.ts';
import type { Repeatable } from '../record/record-run.ts';
import type { Job, JobReport, TargetInfo } from '../run/job.ts';
import { MIN_TRIALS, shrinkPlan, type ShrinkLimits, type Shrunk } from './shrink-plan.ts';
import { trialRunOf, type RunPlan } from './trial-run.ts';

/** A scenario and its code, in which a failed run can be repeated. */
export interface Runs {
  readonly info: TargetInfo;
  /** Returns undefined if interrupted. */
  run(job: Job): Promise<JobReport | undefined>;
}

/** The events that shrinking may spend for a report. They take a few seconds. */
const REPORT_BUDGET = 100_000;

/** A report does not try to shrink a longer run, because repeating it would take too long. */
const LONG_EVENTS = 50_000;

/** A run with this many events is short enough to read as it is. */
const SMALL_EVENTS = 40;

/** Shrinks the plan of a run that has failed. */
export async function shrinkRun(
  runs: Runs,
  report: JobReport & { readonly plan: Plan },
  limits: ShrinkLimits,
): Promise<Shrunk> {
  const { sizes, lighterParams } = runs.info;
  const run: RunPlan = async (plan, how) => {
    // Without a trace, this discards what the code prints.
    const trial = await runs.run({ from: { plan }, isTraced: false, tracesConsole: true, ...how });
    return trial && trialRunOf(trial);
  };
  const failure = { plan: report.plan, failed: trialRunOf(report), run, sizes, lighterParams };
  return await shrinkPlan(failure, limits);
}

/** Returns true if a report shrinks a run. Runs of Go code take too long for that. */
export function isShrunkForReport({ once, runtime }: TargetInfo, result: RunResult): boolean {
  const isFailure = result.signature !== undefined && result.verdict !== 'unknown';
  const isRepeatable = !once && result.digest !== '';
  // No trial reaches a missed deadline early.
  const maxEvents = result.class === 'liveness' ? REPORT_BUDGET / MIN_TRIALS : LONG_EVENTS;
  const isQuick = runtime === undefined && result.events <= maxEvents;
  return isFailure && isRepeatable && isQuick && result.events > SMALL_EVENTS;
}

/** Shrinks a failed run within {@link REPORT_BUDGET}. Returns undefined if none is smaller. */
export async function shrinkForReport(
  runs: Runs,
  run: Repeatable | JobReport,
  progress: Pick<ShrinkLimits, 'isStopped' | 'seen'> = {},
): Promise<Shrunk | undefined> {
  const { result, plan } = run;
  if (!isShrunkForReport(runs.info, result)) return undefined;
  const from = plan === undefined ? { seed: result.seed } : { plan };
  const report =
    'fates' in run ? run : await runs.run({ from, isTraced: false, tracesConsole: true });
  if (report?.plan === undefined || report.result.signature !== result.signature) return undefined;
  // A trial that hangs or exhausts memory takes seconds but few events, so it ends the shrinking.
  let hasKilledRun = false;
  const watched: Runs = {
    info: runs.info,
    async run(job) {
      const trial = await runs.run(job);
      hasKilledRun ||= trial?.result.digest === '';
      return trial;
    },
  };
  const isStopped = (): boolean => hasKilledRun || progress.isStopped?.() === true;
  const limits = { ...progress, isStopped, eventBudget: REPORT_BUDGET };
  const shrunk = await shrinkRun(watched, { ...report, plan: report.plan }, limits);
  const { before, after } = shrunk;
  const counts = Object.keys(before) as (keyof typeof before)[];
  return counts.some((count) => (after[count] ?? 0) < before[count]!) ? shrunk : undefined;
}
