/** Shrinks a failed run of a loaded target, on any platform. */
import type { Plan } from '../define/plan.ts';
import type { RunResult } from '../judge/result.ts';
import type { Repeatable } from '../record/record-run.ts';
import type { Job, JobReport, TargetInfo } from '../run/job.ts';
import { planSize } from './plan-size.ts';
import { isSmaller, REPORT_EVENTS, ReportBudget, type CpuLimit } from './report-budget.ts';
import { MIN_TRIALS, shrinkPlan, type ShrinkLimits, type Shrunk } from './shrink-plan.ts';
import { trialRunOf, type RunPlan } from './trial-run.ts';

/** A scenario and its code, in which a failed run can be repeated. */
export interface Runs {
  readonly info: TargetInfo;
  /** Returns undefined if interrupted. */
  run(job: Job): Promise<JobReport | undefined>;
}

/** The reason why a report shows the original run, although that is not small. */
export type NotShrunk = 'go' | 'long' | 'limit' | 'minimal';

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

/** Returns true if a run has failed, can be repeated, and is not small already. */
export function needsShrinking({ once }: TargetInfo, result: RunResult): boolean {
  const isFailure = result.signature !== undefined && result.verdict !== 'unknown';
  return isFailure && !once && result.digest !== '' && result.events > SMALL_EVENTS;
}

/**
 * Shrinks a failed run within a {@link ReportBudget}. Returns the reason if that gives no much
 * smaller run, or undefined if the run needs no shrinking or does not repeat.
 */
export async function shrinkForReport(
  runs: Runs,
  run: Repeatable | JobReport,
  cpu: CpuLimit,
  progress: Pick<ShrinkLimits, 'isStopped' | 'seen'> = {},
): Promise<Shrunk | NotShrunk | undefined> {
  const { result, plan } = run;
  if (!needsShrinking(runs.info, result)) return undefined;
  if (runs.info.runtime !== undefined) return 'go';
  // No trial reaches a missed deadline early.
  const maxEvents = result.class === 'liveness' ? REPORT_EVENTS / MIN_TRIALS : LONG_EVENTS;
  if (result.events > maxEvents) return 'long';
  const from = plan === undefined ? { seed: result.seed } : { plan };
  const report =
    'fates' in run ? run : await runs.run({ from, isTraced: false, tracesConsole: true });
  if (report?.plan === undefined || report.result.signature !== result.signature) return undefined;
  const budget = new ReportBudget(planSize(report.plan, result), cpu);
  // A trial that hangs or exhausts memory takes seconds but few events, so it ends the shrinking.
  let hasKilledRun = false;
  const watched: Runs = {
    info: runs.info,
    async run(job) {
      const trial = await runs.run(job);
      hasKilledRun ||= trial?.result.digest === '';
      budget.spend(trial?.result.events ?? 0);
      return trial;
    },
  };
  const limits: ShrinkLimits = {
    eventBudget: REPORT_EVENTS,
    isStopped: () => hasKilledRun || progress.isStopped?.() === true,
    isExhausted: () => budget.isExhausted(),
    seen(current) {
      budget.observe(current.size);
      progress.seen?.(current);
    },
  };
  const shrunk = await shrinkRun(watched, { ...report, plan: report.plan }, limits);
  if (isSmaller(shrunk.before, shrunk.after)) return shrunk;
  return shrunk.isMinimal ? 'minimal' : 'limit';
}
