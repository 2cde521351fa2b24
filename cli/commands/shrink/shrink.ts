import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import pc from 'picocolors';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { failureKey } from '../../../framework/definitions/judge/failure-key.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { exitCodeOf, ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import {
  prepareFolder,
  runFolder,
  SHRUNK,
  writeOriginalPlan,
} from '../../../framework/report/store/node-output-folder.ts';
import { counted, runLine } from '../../../framework/report/text/run.ts';
import { shrunkBlock } from '../../../framework/report/text/shrink.ts';
import type { JobReport } from '../../../framework/harness/job/job.ts';
import { isSmaller, planSize } from '../../../framework/harness/shrink/plan-size.ts';
import { trialRunOf } from '../../../framework/harness/shrink/trial-run.ts';
import { shownPlan } from '../../../framework/report/store/node-smaller-run.ts';
import { MAX_RUNS, type Shrunk } from '../../../framework/harness/shrink/shrink-plan.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { printExplainedOutcome } from '../../terminal/print-outcome.ts';
import { print, printJson } from '../../terminal/output.ts';
import { checkSave, regressionName, saveRegression } from '../../running/save-regression.ts';
import { Runs } from '../../runs.ts';
import { selectedSeeds } from '../../options/seeds.ts';
import { shrinkRuns } from '../../running/shrink-runs.ts';
import { blaming } from '../../options/error-lines.ts';
import { subject, type Subject, type SubjectOptions } from '../../options/subject.ts';
import { trySaving } from '../../../framework/report/store/node-file-errors.ts';

export interface ShrinkOptions extends SubjectOptions {
  readonly maxRuns?: string;
  /** Also saves a regression under this name. If true, the name is derived from the run. */
  readonly save?: string | true;
  readonly json?: boolean;
}

/**
 * `shrink <plan | folder | scenario>`: finds the smallest plan that fails in the same way. The exit
 * code is what `run` returns for this plan, or 0 if there is nothing to shrink.
 */
export async function shrinkCommand(what: string, options: ShrinkOptions): Promise<number> {
  const maxRuns = runLimit(options.maxRuns);
  const seeds = selectedSeeds(options);
  const found = subject(what, options);
  if (options.save !== undefined) checkSave(options.save, found.choices.bug);
  const interrupted = onInterrupt();
  const runs = await Runs.open(found.scenario, found.choices, interrupted);
  try {
    rejectMeasurement(runs);
    const first = await (seeds === undefined
      ? runs.run({ ...found.job, isTraced: false }).catch(blaming(found.file))
      : runUntilFailure(runs, seeds));
    if (first === undefined) return ExitCode.interrupted;
    if (first.result.signature === undefined) return printPass(first.result, options);
    const plan = planOf(first);
    const target = runFolder(runs.info.name, `${plan.seed}-shrunk`);
    // Warn before the long wait if the result cannot be saved.
    trySaving(target, () => prepareFolder(target));
    const saved = options.save === undefined ? undefined : regressionName(options.save, plan);
    const shownRun = await shownRunOf(runs, { ...first, plan }, found, options);
    const last = await shrinkRuns(runs, shownRun ?? { ...first, plan }, maxRuns, interrupted);
    // Removing a fault can lengthen a run, but the user expects at most the run that was shown.
    const isLonger = shownRun !== undefined && last.after.events > last.before.events;
    const smallest: Shrunk = {
      ...last,
      ...(isLonger && { plan: shownRun.plan, after: last.before, isMinimal: false }),
      before: planSize(plan, trialRunOf(first)),
    };
    const isShrunk = isSmaller(smallest.after, smallest.before);
    const shrunk = isShrunk ? smallest : { ...smallest, plan, after: smallest.before };
    // A fresh worker shows whether the failure depends on earlier runs.
    const job = { from: { plan: shrunk.plan }, isTraced: true, omitsLoop: true };
    const fresh = await Runs.runOnce(found.scenario, found.choices, job);
    const { report, folder } = runs.saveDerived(target, fresh);
    if (folder !== undefined) writeOriginalPlan(folder, plan);
    if (failureKey(report.result) !== failureKey(first.result))
      return printNondeterminism(shrunk, report.result);
    if (saved !== undefined) saveRegression(saved, report);
    const isFinished = last.isMinimal;
    const end = { folder, saved, maxRuns, isFinished, isInterrupted: interrupted.aborted };
    if (options.json === true) printShrunkJson(shrunk, report, end);
    else {
      const appendix = shrunkLines(shrunk, report, end);
      const shown = { ...report, isShrunk };
      await printExplainedOutcome(runs, shown, { folder, appendix, isSmallest: true });
      if (saved !== undefined) print(`   saved in ${saved}`);
    }
    return interrupted.aborted ? ExitCode.interrupted : exitCodeOf(report.result);
  } finally {
    await runs.close();
  }
}

/**
 * Repeats the shrunk run that a report has shown for a failure. Returns undefined if there is none,
 * it no longer fails in the same way, or the failure's plan has been edited since.
 */
async function shownRunOf(
  runs: Runs,
  failed: JobReport & { readonly plan: Plan },
  { file, recorded }: Subject,
  options: ShrinkOptions,
): Promise<(JobReport & { readonly plan: Plan }) | undefined> {
  if (file !== undefined && basename(file) === SHRUNK) return failed;
  const isAsSaved = file !== undefined && basename(file) === 'plan.json' && recorded !== undefined;
  const saved = isAsSaved && join(dirname(file), SHRUNK);
  const plan = shownPlan(runs, failed.plan, failed.result);
  const from = saved && existsSync(saved) ? subject(saved, options).job.from : plan && { plan };
  const report = from && (await runs.run({ from, isTraced: false, tracesConsole: true }));
  const isSame = report !== undefined && failureKey(report.result) === failureKey(failed.result);
  return isSame ? { ...report, plan: planOf(report) } : undefined;
}

/** Returns the first run that fails, or the last run if none does. Undefined if interrupted. */
async function runUntilFailure(
  runs: Runs,
  seeds: Iterable<string>,
): Promise<JobReport | undefined> {
  let report: JobReport | undefined;
  let count = 0;
  for (const seed of seeds) {
    report = await runs.run({ from: { seed, isTyped: true }, isTraced: false });
    if (report === undefined || report.result.signature !== undefined) return report;
    count++;
  }
  process.stderr.write(`No failure in ${counted(count, 'seed')}. This is the last run:\n`);
  return report;
}

function runLimit(text: string | undefined): number {
  if (text === undefined) return MAX_RUNS;
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= 1) return value;
  throw new UsageError(`--max-runs: expected a positive integer, not "${text}"`);
}

function rejectMeasurement({ info }: Runs): void {
  if (!info.once) return;
  throw new UsageError(`${info.name} is a single measurement, so it has no plan to shrink`);
}

/** Returns the plan of a failing run. Throws if the run killed its worker. */
function planOf({ plan, result }: JobReport): Plan {
  if (plan !== undefined && result.digest !== '') return plan;
  throw new UsageError(
    `${result.reason}. A run that kills its worker cannot be shrunk. Use "faultlab run" to ` +
      'see where it happened.',
  );
}

function printPass(result: RunResult, { json }: ShrinkOptions): number {
  if (json === true) printJson({ ...result, isShrunk: false });
  else print(`${runLine(result)}\nThe run does not fail, so there is nothing to shrink.`);
  return ExitCode.asExpected;
}

/**
 * Reports a failure that changed in a fresh worker, which means that it depends on earlier runs.
 */
function printNondeterminism({ signature }: Shrunk, result: RunResult): number {
  const now = result.signature ?? result.verdict;
  process.stderr.write(
    pc.yellow(`The shrunk plan failed with "${signature}", but a fresh worker got "${now}".\n`) +
      ('The run is nondeterministic. Look for state that outlives a run, or try "faultlab ' +
        'verify".\n'),
  );
  return ExitCode.nondeterminism;
}

interface End {
  readonly folder: string | undefined;
  /** Path of the saved regression, if any. */
  readonly saved: string | undefined;
  readonly maxRuns: number;
  /** True if the search has run out of steps to try, even if its result was not saved. */
  readonly isFinished: boolean;
  readonly isInterrupted: boolean;
}

function printShrunkJson(shrunk: Shrunk, { result, plan }: JobReport, end: End): void {
  const { folder, saved, maxRuns, isInterrupted } = end;
  const { before, after, runs, isMinimal } = shrunk;
  const counts = { isShrunk: true, before, after, runs, maxRuns, isMinimal, isInterrupted };
  printJson({ ...result, ...counts, folder, saved, plan });
}

/** Says what shrinking has removed and kept, and why it has ended early. */
function shrunkLines(shrunk: Shrunk, report: JobReport, end: End): string[] {
  const { maxRuns, isFinished, isInterrupted } = end;
  const lines = shrunkBlock(shrunk, maxRuns, report).split('\n');
  if (isInterrupted) lines.push(pc.yellow('Interrupted. This is the smallest plan so far.'));
  else if (!isFinished)
    lines.push(
      pc.yellow(`All ${maxRuns} runs were used. Try --max-runs ${maxRuns * 5} to shrink further.`),
    );
  return lines.map((line) => `   ${line}`);
}
