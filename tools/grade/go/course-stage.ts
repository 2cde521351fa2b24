/** Grades with the course's own test files. */
import { availableParallelism } from 'node:os';
import { shortReason } from '../../go/course/explain.ts';
import { DEFAULT_TIMEOUT_MS } from '../../go/course/node-run-test.ts';
import { runCourseTests } from '../../go/course/node-test-runner.ts';
import type { SeedOutcome, TestResult, TestSession } from '../../go/course/node-test-runner.ts';
import type { CourseTest } from '../../go/course/node-test-suite.ts';
import { isStalled } from '../../go/course/test-output.ts';
import {
  seedCount,
  seedsIn,
  type SeedRange,
} from '../../../framework/definitions/define/seed-range.ts';
import type { GradedTest } from '../grading.ts';
import type { GradeRow } from '../grade-rows.ts';
import { noRuns, type GradeFailure, type Outcome, type SeedTally } from '../outcome.ts';
import { failedRun, FailureRecorder, isUnsuccessful, ONLY_IF_PACED } from './failure-report.ts';
import { repeatCommand, unfinishedText, type TestInvocation } from './failure-report.ts';
import { keptFolder } from '../class/kept.ts';
import { gradedTestOf, type CourseStage } from '../solution/stages.ts';
import { isAboutSolution, type GradeJob, type GradeListener } from '../solution/job.ts';
import { isHopeless, MAX_FAILURES, TOO_MANY_FAILURES } from '../limits.ts';

const STALLED_PART = 'a test of the same part is stuck';

/**
 * Runs the course's test files, and yields one outcome per test.
 * @param earlier the rows of the earlier stages
 */
export async function* runCourseStage(
  job: GradeJob,
  stage: CourseStage,
  earlier: readonly GradeRow[],
  interrupted: AbortSignal,
  listener: GradeListener,
): AsyncGenerator<Outcome, void, void> {
  const failedTests = new Set<CourseTest>();
  const stalledParts = new Set<CourseTest['part']>();
  const whyPointless = ({ part }: CourseTest): string | undefined => {
    if (stalledParts.has(part)) return STALLED_PART;
    const failed = [...failedTests].filter((test) => test.part === part);
    return failed.length >= MAX_FAILURES ? TOO_MANY_FAILURES : undefined;
  };
  // Skip the detector for a test that fails without it, because it would only fail again.
  const before = [...earlier];
  const isBlocked = ({ name, folder }: CourseTest): boolean =>
    stage.isRaced === true &&
    before.some(
      (row) => row.test === name && row.scenario.endsWith(`./${folder}`) && row.verdict !== 'pass',
    );
  // In a scored grade each solution has its own folder, because several may fail the same test.
  const root = job.isQuick === true ? undefined : keptFolder(job.name);
  const failures = new FailureRecorder(stage.suite, invocationOf(job, stage), root);
  const session: TestSession = {
    ...stage,
    seedsOf: (test) => seedsOf(test, job, stage),
    pausesAtFailure: job.bail !== undefined,
    jobs: job.jobs ?? availableParallelism(),
    timeoutMs: job.timeoutMs ?? DEFAULT_TIMEOUT_MS,
    isStress: false,
    isVetted: stage.isRaced !== true,
    isWanted: (test, runs) =>
      !isBlocked(test) &&
      (job.isQuick === true ? whyPointless(test) === undefined : !isDecided(runs)),
    onProgress: (step) => listener.onStep?.(step),
    onUnfinished: (run) => listener.onUnfinished?.(unfinishedText(invocationOf(job, stage), run)),
    async onRun(test, outcome, folder) {
      if (isUnsuccessful(outcome)) failedTests.add(test);
      if (isStalled(outcome)) stalledParts.add(test.part);
      if (outcome.status === 'failed') {
        listener.onFailure?.(gradedTestOf(test, stage), outcome.seed, shortReason(outcome));
        listener.onStep?.(`explaining the failure of ${test.name}`);
      }
      await failures.record(test, outcome, folder, interrupted);
    },
  };
  let done = 0;
  try {
    for await (const result of runCourseTests(session, interrupted)) {
      done++;
      const { test, runs, compileErrors } = result;
      const reason = isBlocked(test) ? 'it does not pass without -race' : whyPointless(test);
      yield reason !== undefined && runs.length === 0 && compileErrors === undefined
        ? { ...plannedTest(test, job, stage), kind: 'skipped', reason }
        : outcomeOf(result, failures.detailsOf(test), job, stage);
    }
  } catch (error) {
    // If this machine cannot build or run the tests, mark the remaining ones as unsupported and
    // continue, because the simulator may still work.
    if (!isAboutSolution(error)) throw error;
    for (const test of stage.tests.slice(done)) {
      yield { ...plannedTest(test, job, stage), kind: 'unsupported', reason: error.message };
    }
  } finally {
    failures.close();
  }
}

function seedsOf(test: CourseTest, job: GradeJob, stage: CourseStage): Iterable<string> {
  const stored = job.repeated?.find(({ name }) => name === gradedTestOf(test, stage).name);
  return stored === undefined ? seedsIn(rangeOf(job, stage)) : [stored.seed];
}

/** A stalled run takes long, so one of them decides its test. */
function isDecided(runs: readonly SeedOutcome[]): boolean {
  const hasStalled = runs.some((run) => run.status === 'failed' && isStalled(run));
  return hasStalled || isHopeless(runs.map(isUnsuccessful));
}

/** Returns the seeds of a stage. The race detector is slow, so it gets only the first one. */
function rangeOf({ range }: GradeJob, { isRaced }: CourseStage): SeedRange {
  return isRaced === true ? { ...range, last: range.first } : range;
}

function invocationOf(
  { tests, timeoutMs = DEFAULT_TIMEOUT_MS }: GradeJob,
  { file, isRaced }: CourseStage,
): TestInvocation {
  return { path: file, tests, isRaced, timeoutMs };
}

function plannedTest(
  test: CourseTest,
  job: GradeJob,
  stage: CourseStage,
): { test: GradedTest; seeds: number } {
  return { test: gradedTestOf(test, stage), seeds: seedCount(rangeOf(job, stage)) };
}

function outcomeOf(
  { test, runs, compileErrors }: TestResult,
  details: readonly string[],
  job: GradeJob,
  stage: CourseStage,
): Outcome {
  const planned = plannedTest(test, job, stage);
  if (compileErrors !== undefined) {
    const message = `${test.folder} does not compile:\n${compileErrors}`;
    // The same code has compiled without the race detector, so the cause is this machine.
    return stage.isRaced === true
      ? { ...planned, kind: 'unsupported', reason: `with -race, ${message}` }
      : { ...planned, kind: 'notCompiled', errors: message };
  }
  const [first] = runs;
  if (first === undefined) return { ...planned, kind: 'skipped', reason: 'interrupted' };
  const ran = { kind: 'ran', test: planned.test } as const;
  if (first.status === 'skipped')
    return { ...ran, tally: { ...noRuns(planned.seeds), remark: first.reason } };
  const explained = runs.find((run) => failedRun(run) !== undefined)?.seed;
  const failureOf = (outcome: SeedOutcome): GradeFailure => {
    const { seed, status, stack } = outcome;
    return {
      seed,
      verdict: status === 'failed' ? 'violation' : 'unknown',
      reason: shortReason(outcome),
      where: stack[0] && `${stack[0].file}:${stack[0].line}`,
      details: seed === explained ? details : undefined,
      repro: repeatCommand(invocationOf(job, stage), test, seed),
    };
  };
  const withFailures = (failed: readonly SeedOutcome[]): SeedTally => {
    const hasFailed = failed.some(({ status }) => status === 'failed');
    return {
      verdict: hasFailed ? 'violation' : failed.length > 0 ? 'unknown' : 'pass',
      seeds: planned.seeds,
      ran: runs.length,
      passed: runs.length - failed.length,
      failed: failed.map(({ seed }) => seed),
      failures: failed.map(failureOf),
    };
  };
  const byCourse = withFailures(runs.filter(isUnsuccessful));
  const all = runs.flatMap((run) => failedRun(run) ?? []);
  if (byCourse.failed.length > 0 || all.length === 0) return { ...ran, tally: byCourse };
  const paced = all.map((run) => ({ ...run, reason: `${run.reason}. ${ONLY_IF_PACED}` }));
  return { ...ran, tally: byCourse, stricter: withFailures(paced) };
}
