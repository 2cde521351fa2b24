/** Adds hints and explanations to the failures of a grade. */
import { stripVTControlCharacters } from 'node:util';
import type { FailureKind } from '../grade-rows.ts';
import { hintToShow } from '../grading.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { ESSENTIAL_ONLY } from '../../../framework/harness/run/run-checks.ts';
import { SKIPPED_FAULTS } from '../../../framework/authoring/workload/rpc-faults.ts';
import { runFolder, writeRun } from '../../../framework/report/store/node-output-folder.ts';
import { describeThrown } from '../../../sim/index.ts';
import { packs } from '../../../scenarios/loaded-packs.ts';
import type { OpenTest } from '../run-test.ts';
import { unlessClosed } from '../../../framework/loader/workers/node-workers.ts';
import { explanationOf } from '../../../framework/report/store/node-explained-failure.ts';
import { smallerRun, type Shrinking } from '../../../framework/report/store/node-smaller-run.ts';
import type { Job, JobReport } from '../../../framework/harness/job/job.ts';
import type { Repeatable } from '../../../framework/harness/job/record-run.ts';
import { keptFolder } from '../class/kept.ts';
import { handoutFor } from './handout.ts';
import { runOptionsOf, type GradeHost, type GradeJob, type GradeListener } from './job.ts';
import { unwrittenPart } from '../../../framework/definitions/judge/run-failure.ts';
import type { Authorship } from '../authorship.ts';
import { lowerLayerAdvice } from './lower-layers.ts';
import { isUsage } from '../../../framework/common/usage-error.ts';

/** A longer run is saved without its trace, which `view` and `replay` compute from the plan. */
const MAX_TRACED_EVENTS = 10_000;

/** The approximate number of final events that {@link FailureKind.fromMs} selects. */
const FINAL_EVENTS = 3000;

/**
 * Adds a hint to each kind of failure, and explains and saves the first few. After an interrupt,
 * the remaining failures are returned with only their hints.
 */
export async function explainFailures(
  host: GradeHost,
  kinds: readonly FailureKind[],
  job: GradeJob,
  interrupted: AbortSignal,
  listener: GradeListener,
): Promise<readonly FailureKind[]> {
  const isEssential = ({ hint }: FailureKind): number => Number(hint?.isEssential === true);
  // Advice on tolerating faults would mislead while the code fails without any, as a skeleton does.
  const needsNoFault = ({ baseline }: FailureKind): number => Number(baseline !== undefined);
  const isStub = ({ smallest }: FailureKind): number =>
    Number(unwrittenPart(smallest) !== undefined);
  const ordered = kinds
    .map((kind): FailureKind => {
      const hint = hintToShow(packs, kind.smallest, kind.test.part);
      return {
        ...kind,
        hint,
        handout: handoutFor(job.file, kind.test.part, kind.smallest.rule ?? hint),
      };
    })
    .toSorted(
      (a, b) =>
        isStub(a) - isStub(b) ||
        needsNoFault(b) - needsNoFault(a) ||
        isEssential(b) - isEssential(a),
    );
  // Save the first failure last, so that `.faultlab/latest` points to it.
  for (const kind of ordered.slice(0, job.maxExplained).toReversed()) {
    // A run without a digest was killed, and would only hang again.
    if (kind.smallest.digest === '' || isStub(kind) === 1) continue;
    listener.onStep?.(`explaining the failure of ${kind.test.name}`);
    ordered[ordered.indexOf(kind)] = await withRunsOf(
      host,
      kind,
      job,
      interrupted,
      async (runs) => {
        const report = await repeatFailure(runs, kind);
        const saved = report === undefined ? kind : saveFailure(runs, kind, report, job);
        const runAfterInterrupt = (run: Job): Promise<JobReport | undefined> =>
          runUninterrupted(host, kind, job, run);
        return await explainFailure(
          runs,
          saved,
          { ...report, result: kind.smallest },
          job,
          job.shrinks === true ? { interrupted, runAfterInterrupt } : undefined,
        );
      },
    );
  }
  return ordered;
}

async function explainFailure(
  runs: OpenTest,
  kind: FailureKind,
  run: Repeatable | JobReport,
  { isAdvised }: GradeJob,
  shrinking: Shrinking | undefined,
): Promise<FailureKind> {
  const smaller = shrinking && (await smallerRun(runs, run, kind.folder, shrinking));
  // The report of a class goes to a student, who does not have the saved runs.
  const folder = isAdvised === true ? kind.folder : undefined;
  const lines = await explanationOf(runs, run, { smaller, folder });
  const explained = { ...kind, explanation: lines.map(stripVTControlCharacters) };
  if (typeof smaller !== 'object') return explained;
  const { before, after } = smaller.shrunk;
  const shrunkReason = smaller.report.result.reason;
  return { ...explained, shrunkReason, faults: [before.faults, after.faults] };
}

async function runUninterrupted(
  host: GradeHost,
  { file, test }: FailureKind,
  job: GradeJob,
  run: Job,
): Promise<JobReport | undefined> {
  const runner = host.newRunner(new AbortController().signal);
  try {
    return await (await runner.open(test.scenario, runOptionsOf(job, file, test))).run(run);
  } finally {
    await runner.close();
  }
}

/** Adds advice to the first failure if it may come from one of the solution's earlier labs. */
export async function withLayerAdvice(
  host: GradeHost,
  kinds: readonly FailureKind[],
  job: GradeJob,
  authorship: readonly Authorship[],
  interrupted: AbortSignal,
): Promise<readonly FailureKind[]> {
  const [first] = kinds;
  if (job.isAdvised !== true || first?.explanation === undefined) return kinds;
  const runner = host.newRunner(interrupted);
  const failure = { test: first.test, result: first.smallest };
  try {
    return kinds.with(0, {
      ...first,
      advice: await lowerLayerAdvice(runner, job, authorship, failure),
    });
  } catch (error) {
    return isUsage(error) ? kinds : unlessClosed(kinds)(error);
  } finally {
    await runner.close();
  }
}

/**
 * Opens the scenario of a failure, and returns the failure as `extend` has changed it. Never
 * throws, because the score is already known.
 */
async function withRunsOf(
  host: GradeHost,
  kind: FailureKind,
  job: GradeJob,
  interrupted: AbortSignal,
  extend: (runs: OpenTest) => Promise<FailureKind>,
): Promise<FailureKind> {
  const { file, test } = kind;
  const runner = host.newRunner(interrupted);
  try {
    return await extend(await runner.open(test.scenario, runOptionsOf(job, file, test)));
  } catch (error) {
    return interrupted.aborted ? kind : { ...kind, shrinkError: describeThrown(error).message };
  } finally {
    await runner.close();
  }
}

/** Repeats a failed run, once for saving, shrinking and its timeline. Undefined if it differs. */
async function repeatFailure(runs: OpenTest, kind: FailureKind): Promise<JobReport | undefined> {
  // A scenario that measures the heap has no plan to save.
  if (runs.info.once) return undefined;
  const { seed, events } = kind.smallest;
  const report = await runs.run({
    from: { seed },
    isTraced: events <= MAX_TRACED_EVENTS,
    tracesConsole: true,
  });
  return report?.plan !== undefined && report.result.signature === kind.signature
    ? report
    : undefined;
}

function saveFailure(
  runs: OpenTest,
  kind: FailureKind,
  report: JobReport,
  job: GradeJob,
): FailureKind {
  const { seed } = kind.smallest;
  // Several solutions of a class can fail the same scenario, so each has its own folder.
  const target = runFolder(runs.info.name, seed + suffixOf(kind.test.set), keptFolder(job.name));
  const folder = writeRun(target, report);
  if (folder === undefined) return kind;
  const { length } = report.plan!.faults;
  return { ...kind, ...savedRun(folder, report.result), faults: [length, length] };
}

/**
 * Distinguishes the further failures of a seed, which a grade finds by repeating it with a setting.
 */
function suffixOf(settings: readonly string[]): string {
  if (settings.includes(`${ESSENTIAL_ONLY}=true`)) return '-essential';
  const skipped = settings.findLast((setting) => setting.startsWith(`${SKIPPED_FAULTS}=`));
  return skipped === undefined ? '' : `-without-${skipped.match(/\d+/g)?.join('-') ?? 'none'}`;
}

/** Returns the fields of a failure that describe its saved run. */
function savedRun(
  folder: string,
  { events, simMs, reason }: RunResult,
): Pick<FailureKind, 'folder' | 'fromMs' | 'shrunkReason'> {
  const fromMs =
    events > FINAL_EVENTS ? Math.floor(simMs * (1 - FINAL_EVENTS / events)) : undefined;
  return { folder, fromMs, shrunkReason: reason };
}
