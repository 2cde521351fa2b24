/** Grades with scenarios of the simulator: ports of the official tests, and additional ones. */
import { availableParallelism, loadavg } from 'node:os';
import { isGoCode } from '../../../go/wasm/node-loader.ts';
import { seedCount } from '../../../harness/define/seed-range.ts';
import type { GradedTest } from '../../../harness/grade/grading.ts';
import { isAsExpected, type RunResult } from '../../../harness/judge/result.ts';
import { inOrder } from '../../../harness/workers/in-order.ts';
import { FailureKinds } from '../../../harness/grade/failure-kinds.ts';
import { emptyRow, gradeRow, type GradeRow } from '../../../harness/grade/grade-rows.ts';
import { quoted } from '../../../report/shell-word.ts';
import { runFolder, writeRun } from '../../../report/store/node-output-folder.ts';
import type { TargetOptions } from '../../options/target-options.ts';
import { wrapDetail } from '../../course-tests/failure-report.ts';
import { explanationOf, plainLines } from '../../terminal/explanation.ts';
import type { ScenarioStage } from './stages.ts';
import {
  isAboutSolution,
  runOptionsOf,
  type GradeJob,
  type GradeListener,
  type LastRun,
} from './job.ts';
import { isHopeless, MAX_FAILURES } from './limits.ts';
import {
  policyFor,
  type Allowance,
  type FailedTest,
  type ScenarioPolicy,
} from './scenario-policy.ts';
import { hintFor } from './explain-failures.ts';
import {
  decideEssentialChecks,
  type EssentialResults,
  failsEssentialCheck,
} from './essential-checks.ts';
import {
  TestRunner,
  type SeedResults,
  type TestResults,
  type TestSpec,
} from '../../running/test-runner.ts';
import { describeThrown } from '../../../sim/index.ts';
import { WorkersClosed } from '../../../harness/workers/node-workers.ts';
import { unwrittenPart } from '../../../harness/grade/course-progress.ts';
import { counted } from '../../../report/text/run.ts';

/** A failed run with more events than this counts as costly, like a run that hangs. */
const COSTLY_EVENTS = 5_000_000;

/** A grade starts no more runs once this many runs have hung or exceeded {@link COSTLY_EVENTS}. */
const MAX_COSTLY_RUNS = 2;

const NOT_COMPILED = 'the lab does not compile';

/** The results of a test. If the test did not run, the reason why it did not. */
type Attempt =
  | {
      readonly outcome: TestResults;
      readonly isTimed: boolean;
      readonly essential?: EssentialResults | undefined;
    }
  | Pick<
      Partial<GradeRow>,
      'notRun' | 'unsupported' | 'compileErrors' | 'verdict' | 'missingExports'
    >;

interface AttemptedTest {
  readonly test: GradedTest;
  readonly attempt: Attempt;
}

/** Runs the scenario stages of one grade, and collects their failures. */
export class ScenarioRunner {
  readonly kinds: FailureKinds = new FailureKinds(failsEssentialCheck);
  /** The tests in which the code never got as far as an essential check. */
  readonly undecided: string[] = [];
  last: LastRun | undefined;
  private readonly job: GradeJob;
  private readonly interrupted: AbortSignal;
  private readonly listener: GradeListener;
  private readonly explained = new Set<string>();
  private readonly runners: readonly TestRunner[];
  /** Repeats failed runs with a trace, while `runners` continue with the next tests. */
  private readonly tracer: TestRunner;
  /** The number of costly runs of each test. */
  private readonly costlyRuns = new Map<GradedTest, number>();
  private readonly policy: ScenarioPolicy;

  constructor(job: GradeJob, interrupted: AbortSignal, listener: GradeListener) {
    this.job = job;
    this.interrupted = interrupted;
    this.listener = listener;
    this.policy = policyFor(job);
    const length = this.policy.testsAtATime;
    this.runners = Array.from({ length }, () => new TestRunner(interrupted));
    this.tracer = new TestRunner(interrupted);
  }

  /** Announces all tests of the grade, so that a quick grade can divide its time among them. */
  plan(tests: readonly GradedTest[]): void {
    this.policy.plan(tests);
  }

  /**
   * Yields one row per test, in the order of the tests.
   * @param earlier the rows of the grade so far. The caller adds each yielded row to it
   */
  async *run(
    { file, tests }: ScenarioStage,
    earlier: readonly GradeRow[],
  ): AsyncGenerator<GradeRow, void, void> {
    const before = [...earlier];
    for (const test of tests) {
      if (this.whyNotRun(test, before) !== undefined) this.policy.skip(test);
    }
    const failed = new Set<GradedTest>();
    const runTest = async (runner: TestRunner, test: GradedTest): Promise<AttemptedTest> => {
      const failedBefore = tests.slice(0, tests.indexOf(test)).filter((one) => failed.has(one));
      const notRun = this.whyNotRun(test, before, failedBefore);
      if (notRun !== undefined) this.policy.skip(test);
      const attempt = notRun === undefined ? await this.attempt(runner, file, test) : { notRun };
      if ('outcome' in attempt && !attempt.outcome.results.every(isAsExpected)) failed.add(test);
      return { test, attempt };
    };
    const mayBail = ({ test, attempt }: AttemptedTest): boolean =>
      this.job.bail !== undefined &&
      (failed.has(test) || ('outcome' in attempt && attempt.outcome.stricter !== undefined));
    for await (const { test, attempt } of inOrder(this.runners, tests, runTest, mayBail)) {
      // Check again whether to skip this test, now that all earlier tests have finished. The report
      // then does not depend on the order in which parallel tests finished.
      const notRun = this.whyNotRun(test, earlier);
      const row = await this.toRow(file, test, notRun === undefined ? attempt : { notRun });
      // A test that was interrupted has no result, unless it has already failed.
      if (this.interrupted.aborted && row.failed.length === 0) return;
      yield row;
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.runners, this.tracer].map((runner) => runner.close()));
  }

  /**
   * Returns why earlier results make a test pointless, or undefined if it should run.
   * @param alsoFailed earlier tests that have failed and are not in `earlier` yet
   */
  private whyNotRun(
    test: GradedTest,
    earlier: readonly GradeRow[],
    alsoFailed: readonly FailedTest[] = [],
  ): string | undefined {
    const rows = earlier.filter(({ lab }) => lab === test.lab);
    const isBroken = rows.some(({ compileErrors }) => compileErrors !== undefined);
    // In TypeScript, the plan already says which tests need a file that does not compile.
    if (isBroken && !test.isOfficial && isGoCode(this.job.file)) return NOT_COMPILED;
    const isUndecided = (row: GradeRow): boolean => row.isOfficial && row.verdict === 'unknown';
    return this.policy.whyPointless(test, [
      ...rows.filter((row) => row.failed.length > 0 && !isUndecided(row)),
      ...alsoFailed.filter(({ lab }) => lab === test.lab),
    ]);
  }

  private async attempt(runner: TestRunner, file: string, test: GradedTest): Promise<Attempt> {
    if (this.interrupted.aborted) return { notRun: 'interrupted' };
    if (test.missingExports !== undefined) return { missingExports: test.missingExports };
    if (test.loadError !== undefined) return { verdict: 'crash', compileErrors: test.loadError };
    const allowance = this.policy.allowanceFor(test, this.hasTooManyCostlyRuns());
    if ('notRun' in allowance) return allowance;
    const spec = this.specOf(file, test, allowance);
    this.listener.progress?.(test.name);
    try {
      let outcome = await runner.run(spec);
      if (wasKilled(outcome) && isMachineBusy()) {
        // A busy machine can cause a run to be killed. Count the code as failed only if it is
        // killed twice.
        this.costlyRuns.delete(test);
        outcome = await runner.run(spec);
      }
      const essential = await decideEssentialChecks(runner, outcome);
      return { outcome, essential, isTimed: allowance.hasTime !== undefined };
    } catch (error) {
      if (!isGoCode(file) || !isAboutSolution(error)) throw error;
      // Only an official test can blame a compile error on the solution. Faultlab's own scenarios
      // run after the official tests have compiled, so their errors mean "unsupported".
      return test.isOfficial && error.compilerOutput !== undefined
        ? { verdict: 'crash', compileErrors: error.message }
        : { unsupported: error.message };
    }
  }

  private hasTooManyCostlyRuns(): boolean {
    return [...this.costlyRuns.values()].reduce((sum, count) => sum + count, 0) >= MAX_COSTLY_RUNS;
  }

  private async toRow(file: string, test: GradedTest, attempt: Attempt): Promise<GradeRow> {
    if (!('outcome' in attempt)) {
      const row = { ...emptyRow(this.job.name, test, seedCount(this.job.range)), ...attempt };
      // A lab that does not compile must not score higher than a lab that is missing.
      const isScored = this.job.requiresLabs === true && row.notRun === NOT_COMPILED;
      return isScored ? { ...row, unearned: `lab ${test.lab} does not compile` } : row;
    }
    const { outcome, essential, isTimed } = attempt;
    for (const result of essential?.failures ?? []) {
      this.kinds.add(withOptions(test, essential!.options), result, file);
    }
    if (essential?.isUndecided === true) this.undecided.push(test.name);
    const { stricter } = outcome;
    const strictResults = stricter?.results ?? [];
    for (const result of strictResults) this.kinds.add(test, result, file);
    for (const result of outcome.results) {
      if (!strictResults.includes(result))
        this.kinds.add(withOptions(test, outcome.options), result, file);
    }
    const row = this.rowOf(test, outcome, isTimed);
    if (stricter === undefined) {
      this.listener.verdict?.(row);
      return await this.withDetails(row, test, outcome);
    }
    const strictRow = this.rowOf(test, stricter, isTimed);
    this.listener.verdict?.({ ...row, stricter: strictRow });
    const explained = await this.withDetails(strictRow, test, stricter);
    return { ...(await this.withDetails(row, test, outcome)), stricter: explained };
  }

  private specOf(file: string, test: GradedTest, allowance: Allowance): TestSpec {
    const { scenario, isOfficial, eventChecks } = test;
    // If the grade reaches its limit of runs that hang while this test is in progress, the test
    // still runs one seed. That includes its repetition with only the course's checks.
    const minRuns = this.hasTooManyCostlyRuns() ? 0 : 1;
    return {
      scenario,
      options: runOptionsOf(this.job, file, test),
      ...allowance,
      workers: this.policy.workersPerTest,
      isOfficial,
      eventChecks,
      isDecided: (results) =>
        (results.length >= minRuns && this.hasTooManyCostlyRuns()) ||
        results.some((result) => isCostly(result) || unwrittenPart(result) !== undefined) ||
        // A later seed of a system may still fail an essential check, which limits the score.
        (test.lab !== undefined &&
          results.filter((result) => !isAsExpected(result)).length >= MAX_FAILURES) ||
        isHopeless(results.map((result) => !isAsExpected(result))),
      onResult: (result, options, done) => {
        this.listener.progress?.(`${test.name}  ${counted(done, 'seed')}`);
        if (isCostly(result)) this.costlyRuns.set(test, (this.costlyRuns.get(test) ?? 0) + 1);
        else if (result.digest !== '')
          this.last = { file, test: withOptions(test, options), result };
      },
    };
  }

  /**
   * Builds the report row of a test from its results.
   * @param isTimed true if the test had a time limit. Such a test counts as complete however few
   *   seeds it ran
   */
  private rowOf(test: GradedTest, outcome: SeedResults, isTimed: boolean): GradeRow {
    const { range, results } = outcome;
    const seeds = isTimed && results.length > 0 ? results.length : seedCount(range);
    return gradeRow(this.job.name, test, seeds, outcome);
  }

  /** Adds the explanation of the first failure to the row of a Go solution. */
  private async withDetails(
    row: GradeRow,
    test: GradedTest,
    { options, results }: SeedResults,
  ): Promise<GradeRow> {
    const failure = results.find((result) => !isAsExpected(result));
    if (failure === undefined || !isGoCode(options.impl!)) return row;
    // A report with one explanation prints it after the table.
    if (this.job.maxExplained === 1) return row;
    const details = await this.explain(test, options, failure).catch((error: unknown) =>
      error instanceof WorkersClosed
        ? undefined
        : [`The failure could not be explained: ${describeThrown(error).message}`],
    );
    return { ...row, failures: row.failures.with(0, { ...row.failures[0]!, details }) };
  }

  /** Repeats the first failure of each kind with a trace, to find the lines that caused it. */
  private async explain(
    test: GradedTest,
    options: TargetOptions,
    failure: RunResult,
  ): Promise<string[] | undefined> {
    const { signature = failure.verdict, seed } = failure;
    if (this.explained.has(signature) || isCostly(failure)) return undefined;
    this.explained.add(signature);
    if (this.interrupted.aborted) return undefined;
    this.listener.progress?.(`explaining the failure of ${test.name}`);
    const runs = await this.tracer.open(test.scenario, options);
    const report = await runs.run({ from: { seed }, isTraced: true });
    if (report?.plan === undefined) return undefined;
    const story = plainLines(await explanationOf(runs, report, STORY_LINES, [], STORY_WIDTH));
    if (!this.policy.explainsAtOnce) return story;
    const hint = hintFor(failure);
    const folder = writeRun(runFolder(runs.info.name, seed), report);
    return [
      ...(hint === undefined ? [] : wrapDetail(`Expected: ${hint.guarantee} (${hint.source})`)),
      ...story,
      ...(folder === undefined ? [] : [`Trace: npx faultlab replay ${quoted(folder)}`]),
    ];
  }
}

/** The room that a screen of 30 by 100 has left after a failure's other lines and indentation. */
const STORY_LINES = 21;
const STORY_WIDTH = 97;

/** Returns a test with the settings that a run used, so that the run can be repeated. */
function withOptions(test: GradedTest, { set = [] }: TargetOptions): GradedTest {
  return { ...test, set };
}

function isMachineBusy(): boolean {
  return loadavg()[0]! > availableParallelism();
}

/** Returns true if a run's worker was killed, which leaves the run without a digest. */
function wasKilled({ results, stricter }: TestResults): boolean {
  return [...results, ...(stricter?.results ?? [])].some(({ digest }) => digest === '');
}

/** Returns true if a failed run hung, crashed its worker or produced events endlessly. */
function isCostly(result: RunResult): boolean {
  return !isAsExpected(result) && (result.digest === '' || result.events > COSTLY_EVENTS);
}
