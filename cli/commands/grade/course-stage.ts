/** Grades with the course's own test files. */
import { shortReason } from '../../../go/course/explain.ts';
import { DEFAULT_TIMEOUT_MS } from '../../../go/course/node-run-test.ts';
import { runCourseTests } from '../../../go/course/node-test-runner.ts';
import type { SeedOutcome, TestResult, TestSession } from '../../../go/course/node-test-runner.ts';
import type { CourseTest } from '../../../go/course/node-test-suite.ts';
import { seedCount, seedsIn } from '../../../harness/define/seed-range.ts';
import { availableCores } from '../../../harness/workers/node-cores.ts';
import { emptyRow, type GradeFailure, type GradeRow } from '../../../report/grade/grade-rows.ts';
import { failureDetails, isUnsuccessful, repeatCommand } from '../test/failure-report.ts';
import { savedRunFolder, saveRun } from '../test/failure-report.ts';
import { keptFolder } from './class/kept.ts';
import { asGradedTest, type CourseStage } from './grade-plan.ts';
import { isAboutSolution, type GradeJob, type GradeListener } from './job.ts';
import { isHopeless, MAX_FAILURES, TOO_MANY_FAILURES } from './limits.ts';

/** Runs the course's test files, and yields one row of the grade per test. */
export async function* runCourseStage(
  job: GradeJob,
  stage: CourseStage,
  interrupted: AbortSignal,
  listener: GradeListener,
): AsyncGenerator<GradeRow, void, void> {
  const failedTests = new Set<CourseTest>();
  const hasPartFailed = ({ part }: CourseTest): boolean =>
    [...failedTests].filter((test) => test.part === part).length >= MAX_FAILURES;
  const session: TestSession = {
    ...stage,
    seedsOf: () => seedsIn(job.range),
    jobs: job.jobs ?? availableCores(),
    timeoutMs: DEFAULT_TIMEOUT_MS,
    isStress: false,
    isWanted: (test, earlier) =>
      job.quick === undefined ? !isHopeless(earlier.map(isUnsuccessful)) : !hasPartFailed(test),
    onProgress: (step) => listener.progress?.(step),
    onRun(test, outcome, folder) {
      if (!isUnsuccessful(outcome) || failedTests.has(test)) return;
      failedTests.add(test);
      saveRun(folder, test, outputFolder(job, test, outcome.seed));
    },
  };
  let done = 0;
  try {
    for await (const result of runCourseTests(session, interrupted)) {
      done++;
      yield rowOf(result, job, stage);
    }
  } catch (error) {
    // If this machine cannot build or run the tests, mark the remaining ones as unsupported and
    // continue, because the simulator may still work.
    if (!isAboutSolution(error)) throw error;
    for (const test of stage.tests.slice(done)) {
      const row = emptyRow(job.name, asGradedTest(test), seedCount(job.range));
      yield { ...row, unsupported: error.message };
    }
  }
}

/**
 * Returns the folder for the output of a failed test. In a scored grade each solution has its own
 * folder, because several students may fail the same test.
 */
function outputFolder({ name, quick }: GradeJob, test: CourseTest, seed: string): string {
  return savedRunFolder(test, seed, quick === undefined ? keptFolder(name) : undefined);
}

function rowOf(result: TestResult, job: GradeJob, { file }: CourseStage): GradeRow {
  const { test, runs, compileErrors } = result;
  const row = emptyRow(job.name, asGradedTest(test), seedCount(job.range));
  if (compileErrors !== undefined) {
    return {
      ...row,
      verdict: 'crash',
      compileErrors: `${test.folder} does not compile:\n${compileErrors}`,
    };
  }
  const [first] = runs;
  if (first === undefined) return { ...row, notRun: TOO_MANY_FAILURES };
  if (first.status === 'skipped') return { ...row, remark: first.reason };
  const unsuccessful = runs.filter(isUnsuccessful);
  const failureOf = (outcome: SeedOutcome, index: number): GradeFailure => {
    const { seed, status, stack } = outcome;
    return {
      seed,
      verdict: status === 'failed' ? 'violation' : 'unknown',
      reason: shortReason(outcome),
      where: stack[0] && `${stack[0].file}:${stack[0].line}`,
      details: index === 0 ? failureDetails(outcome, outputFolder(job, test, seed)) : undefined,
      repro: repeatCommand({ path: file, tests: job.tests }, test, seed),
    };
  };
  const hasFailed = runs.some(({ status }) => status === 'failed');
  return {
    ...row,
    verdict: hasFailed ? 'violation' : unsuccessful.length > 0 ? 'unknown' : 'pass',
    ran: runs.length,
    passed: runs.length - unsuccessful.length,
    failed: unsuccessful.map(({ seed }) => seed),
    failures: unsuccessful.map(failureOf),
  };
}
