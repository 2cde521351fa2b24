import { unlessClosed, WorkersClosed } from '../../../framework/loader/workers/node-workers.ts';
import {
  exitCodeOfSeeds,
  rowOf,
  unjudged,
  unloadable,
  type Grade,
  type GradeRow,
} from '../grade-rows.ts';
import { isUsage } from '../../../framework/common/usage-error.ts';
import type { Outcome } from '../outcome.ts';
import { gradeOf } from '../score.ts';
import { runCourseStage } from '../go/course-stage.ts';
import { planGrade } from './grade-plan.ts';
import { testsOf, type GradePlan, type Stage } from './stages.ts';
import type { GradeHost, GradeJob, GradeListener } from './job.ts';
import { ScenarioRunner } from './scenario-stage.ts';
import { withStoredFailures } from './rerun-plan.ts';
import { findSharedState } from './shared-state.ts';
import { explainFailures, withLayerAdvice } from './explain-failures.ts';
import { Bail } from '../../../framework/harness/sweep/bail.ts';

/** Grades one solution. A solution that cannot be loaded gets a grade that holds the error. */
export async function grade(
  host: GradeHost,
  job: GradeJob,
  interrupted: AbortSignal,
  listener: GradeListener,
): Promise<Grade> {
  listener.onGradeStart?.(job);
  const startedMs = performance.now();
  const [bail, bailed] = [new Bail(job.bail), new AbortController()];
  const ended = AbortSignal.any([interrupted, bailed.signal]);
  const scenarios = new ScenarioRunner(host, job, ended, listener);
  const rows: GradeRow[] = [];
  const outcomes: Outcome[] = [];
  const add = (outcome: Outcome): void => {
    outcomes.push(outcome);
    rows.push(rowOf(job.name, outcome));
    listener.onRow?.(rows.at(-1)!, outcome.kind === 'ran' ? outcome.wallMs : undefined);
  };
  let plan: GradePlan | undefined;
  try {
    plan = withStoredFailures(await planGrade(host, job, interrupted), job);
    const tests = plan.stages.flatMap(testsOf);
    scenarios.plan(tests);
    listener.onPlan?.([...tests, ...(plan.missing ?? [])], plan.code, plan.notes);
    const run = (stage: Stage): AsyncIterable<Outcome> =>
      'suite' in stage
        ? runCourseStage(job, stage, rows, ended, listener)
        : scenarios.run(stage, rows);
    for await (const outcome of outcomesOf(plan.stages, run, ended)) {
      add(outcome);
      if (!bail.add(exitCodeOfSeeds(rows.at(-1)!)).isReached || rows.length === tests.length)
        continue;
      // Release the idle workers before the abort kills them, because they explain the failure.
      await scenarios.close();
      bailed.abort();
      break;
    }
  } catch (error) {
    if (isUsage(error)) return unloadable(job.name, error.message);
    if (!(error instanceof WorkersClosed)) throw error;
  } finally {
    await scenarios.close();
  }
  const isComplete = job.isQuick !== true && plan !== undefined;
  const nothingRan = isComplete ? gradeWithoutRuns(job, rows) : undefined;
  if (nothingRan !== undefined) return nothingRan;
  for (const test of plan?.missing ?? []) add({ kind: 'noCode', test, seeds: 0 });
  const isChecked = isComplete && !ended.aborted;
  if (isChecked) listener.onStep?.('checking that a seed repeats');
  const checking = isChecked && findSharedState(host, job, plan!.code, scenarios.last, interrupted);
  const findings = checking === false ? [] : await checking.catch(unlessClosed([]));
  // An interrupt during the explanations does not invalidate the score.
  const isInterrupted = interrupted.aborted;
  const kinds = await explainFailures(host, scenarios.kinds.sorted(), job, interrupted, listener);
  return gradeOf({
    file: job.name,
    code: plan?.code.hash,
    about: plan?.code.about,
    notes: plan?.notes,
    authorship: plan?.authorship,
    outcomes: [...outcomes, ...omittedOutcomes(plan)],
    kinds: await withLayerAdvice(host, kinds, job, plan?.authorship ?? [], interrupted),
    otherRuns: scenarios.unreportedRuns,
    remarks: findings.map(({ text }) => text),
    elapsedMs: Math.round(performance.now() - startedMs),
    isInterrupted,
    ...(!isInterrupted && limitOf(job, bailed.signal.aborted)),
    isNondeterministic: findings.some(({ isNondeterministic }) => isNondeterministic),
  });
}

/** Runs the stages one after another, until the grade has ended. */
async function* outcomesOf(
  stages: readonly Stage[],
  run: (stage: Stage) => AsyncIterable<Outcome>,
  ended: AbortSignal,
): AsyncGenerator<Outcome, void, void> {
  for (const stage of stages) {
    yield* run(stage);
    if (ended.aborted) return;
  }
}

function limitOf(
  { isQuick, repeated = [] }: GradeJob,
  isBailed: boolean,
): Pick<Grade, 'limitedBy'> {
  if (isBailed) return { limitedBy: '--bail' };
  return isQuick !== true && repeated.length > 0 ? { limitedBy: '--only-failed' } : {};
}

function omittedOutcomes(plan: GradePlan | undefined): Outcome[] {
  const reason = "it has no port, and the course's test file cannot run";
  return (plan?.omitted ?? []).map((test) => ({ kind: 'skipped', test, seeds: 0, reason }));
}

/** Returns a grade without a score if no test could run, or else undefined. */
function gradeWithoutRuns({ name }: GradeJob, rows: readonly GradeRow[]): Grade | undefined {
  if (rows.some(({ ran }) => ran > 0)) return undefined;
  const compileErrors = rows.find((row) => row.compileErrors !== undefined)?.compileErrors;
  if (compileErrors !== undefined) return unloadable(name, compileErrors);
  const unsupported = rows.find((row) => row.unsupported !== undefined)?.unsupported;
  return unsupported === undefined ? undefined : unjudged(name, unsupported);
}
