/** Grades with scenarios of the simulator: ports of the official tests, and additional ones. */
import { availableParallelism, loadavg } from 'node:os';
import { diagnose } from '../../../go/diagnosis.ts';
import { isGoCode } from '../../../go/node-loader.ts';
import { seedCount } from '../../../harness/define/seed-range.ts';
import type { GradedTest } from '../../../harness/grade/grading.ts';
import { isAsExpected, type RunResult } from '../../../harness/judge/result.ts';
import { FailureKinds } from '../../../report/grade/failure-kinds.ts';
import { emptyRow, gradeRow, type GradeRow } from '../../../report/grade/grade-rows.ts';
import { quoted } from '../../../report/shell-word.ts';
import { runFolder, writeRun } from '../../../report/store/node-output-folder.ts';
import { jobsFor } from '../../options/jobs.ts';
import type { TargetOptions } from '../../options/target-options.ts';
import type { ScenarioStage } from './grade-plan.ts';
import { isAboutSolution, type GradeJob, type GradeListener, type LastRun } from './job.ts';
import { isHopeless, MAX_FAILURES, TOO_MANY_FAILURES } from './limits.ts';
import { hintFor } from './shrink-failures.ts';
import { TestRunner, type SeedResults, type TestResults, type TestSpec } from './test-runner.ts';

/** A run that fails after this many events costs as much time as one that hangs. */
const COSTLY_EVENTS = 5_000_000;

/** After this many costly runs, no more runs are started. */
const MAX_COSTLY_RUNS = 2;

/**
 * The approximate number of runs per seed in a grade. It is used to choose the number of workers.
 */
const RUNS_PER_SEED = 40;

/** A quick grade divides this much real time, in ms, among the additional scenarios. */
const QUICK_BUDGET_MS = 60_000;

/** Each lab's scenarios get this much real time, in ms, even if earlier labs used up the budget. */
const MIN_QUICK_LAB_MS = 20_000;

/** The maximum number of seeds that a quick grade gives to one additional scenario. */
const MAX_QUICK_SEEDS = 20;

/** The seeds of one test, and the real time after which no further seed starts. */
type Allowance = Pick<TestSpec, 'range' | 'untilMs'>;

/** Runs the scenario stages of one grade in shared workers, and collects their failures. */
export class ScenarioRunner {
  readonly kinds: FailureKinds = new FailureKinds();
  last: LastRun | undefined;
  private readonly job: GradeJob;
  private readonly interrupted: AbortSignal;
  private readonly listener: GradeListener;
  private readonly explained = new Set<string>();
  private readonly runner: TestRunner;
  /** The real time at which each lab's additional scenarios started. */
  private readonly labStartsMs = new Map<number | undefined, number>();
  private costlyRuns = 0;
  private deadlineMs: number | undefined;

  constructor(job: GradeJob, interrupted: AbortSignal, listener: GradeListener) {
    this.job = job;
    this.interrupted = interrupted;
    this.listener = listener;
    this.runner = new TestRunner(interrupted);
  }

  /**
   * Yields one row per test.
   * @param earlier the rows of the grade so far. The caller adds each yielded row to it
   */
  async *run(
    stage: ScenarioStage,
    earlier: readonly GradeRow[],
  ): AsyncGenerator<GradeRow, void, void> {
    const { file, tests } = stage;
    for (const [index, test] of tests.entries()) {
      const empty = emptyRow(this.job.name, test, seedCount(this.job.range));
      const notRun = this.job.quick && this.whyNotRun(test, earlier);
      const { compileErrors } =
        earlier.find((row) => row.lab === test.lab && row.compileErrors !== undefined) ?? {};
      if (compileErrors !== undefined && !test.isOfficial)
        yield { ...empty, notRun: 'the lab does not compile' };
      else if (notRun !== undefined) yield { ...empty, notRun };
      else {
        const allowance = this.allowanceFor(test, tests.length - index);
        const row = await this.runTest(file, test, allowance).catch((error: unknown) => {
          if (!isGoCode(file) || !isAboutSolution(error)) throw error;
          // An additional scenario runs after the official tests have shown that the lab compiles.
          return test.isOfficial && error.message.includes('does not compile')
            ? { ...empty, verdict: 'crash' as const, compileErrors: error.message }
            : { ...empty, unsupported: error.message };
        });
        // A test that was interrupted has no result, unless it has already failed.
        if (this.interrupted.aborted && row.failed.length === 0) return;
        yield row;
      }
    }
  }

  async close(): Promise<void> {
    await this.runner.close();
  }

  /** Returns why a quick grade leaves a test out, or undefined if it runs the test. */
  private whyNotRun(test: GradedTest, earlier: readonly GradeRow[]): string | undefined {
    const failed = earlier.filter((row) => row.lab === test.lab && row.failed.length > 0);
    const comparable = failed.filter(
      (row) => row.part === test.part && row.isOfficial === test.isOfficial,
    );
    if (comparable.length >= MAX_FAILURES) return TOO_MANY_FAILURES;
    if (test.isOfficial) return undefined;
    if (failed.some(({ isOfficial }) => isOfficial))
      return 'an official test of the lab has failed';
    const nowMs = performance.now();
    if (!this.labStartsMs.has(test.lab)) this.labStartsMs.set(test.lab, nowMs);
    const isLate =
      nowMs > (this.deadlineMs ?? Infinity) + QUICK_BUDGET_MS &&
      nowMs > this.labStartsMs.get(test.lab)! + MIN_QUICK_LAB_MS;
    return isLate ? 'the time for a quick grade is over' : undefined;
  }

  /** @param testsLeft the number of tests in the stage, from this one on */
  private allowanceFor(test: GradedTest, testsLeft: number): Allowance {
    const { range, quick } = this.job;
    if (quick === undefined || test.isOfficial) {
      const last = range.first + seedCount(range) * test.weight - 1;
      return { range: { ...range, last } };
    }
    const nowMs = performance.now();
    this.deadlineMs ??= nowMs + QUICK_BUDGET_MS;
    const repeated = quick.repeated.find(({ name }) => name === test.name);
    const unused = quick.repeated.length > 0 ? MAX_QUICK_SEEDS + 1 : 1;
    const first = repeated === undefined ? unused : Number(repeated.seed);
    return {
      range: { prefix: '', first, last: first + MAX_QUICK_SEEDS - 1 },
      untilMs: nowMs + (this.deadlineMs - nowMs) / testsLeft,
    };
  }

  private async runTest(file: string, test: GradedTest, allowance: Allowance): Promise<GradeRow> {
    const spec = this.specOf(file, test, allowance);
    const { costlyRuns } = this;
    this.listener.progress?.(test.name);
    let outcome = await this.runner.run(spec);
    if (wasKilled(outcome) && isMachineBusy()) {
      // A busy machine can cause a run to be killed. Count the code as failed only if it is killed
      // twice.
      this.costlyRuns = costlyRuns;
      outcome = await this.runner.run(spec);
    }
    const { stricter } = outcome;
    const strictResults = stricter?.results ?? [];
    for (const result of strictResults) this.kinds.add(test, result, file);
    for (const result of outcome.results) {
      if (!strictResults.includes(result))
        this.kinds.add(withOptions(test, outcome.options), result, file);
    }
    const isTimed = allowance.untilMs !== undefined;
    if (stricter === undefined) return await this.rowOf(test, outcome, isTimed);
    const strictRow = await this.rowOf(test, stricter, isTimed);
    return { ...(await this.rowOf(test, outcome, isTimed)), stricter: strictRow };
  }

  private specOf(file: string, test: GradedTest, allowance: Allowance): TestSpec {
    const { quick, range, jobs, pack } = this.job;
    const { scenario, set, schedule, isOfficial } = test;
    const seeds = quick === undefined ? seedCount(range) : MAX_QUICK_SEEDS;
    return {
      scenario,
      options: { impl: file, set, schedule, pack },
      ...allowance,
      workers: Math.min(jobs ?? jobsFor({}, seeds * RUNS_PER_SEED), seeds),
      isOfficial,
      isDecided: (results) =>
        this.costlyRuns >= MAX_COSTLY_RUNS ||
        results.some(isCostly) ||
        isHopeless(results.map((result) => !isAsExpected(result))),
      onResult: (result, options, done) => {
        this.listener.progress?.(`${test.name}  ${done} seeds`);
        if (isCostly(result)) this.costlyRuns++;
        else if (result.digest !== '')
          this.last = { file, test: withOptions(test, options), result };
      },
    };
  }

  /** @param isTimed true if the test had a time limit, so that any number of seeds completes it */
  private async rowOf(test: GradedTest, outcome: SeedResults, isTimed: boolean): Promise<GradeRow> {
    const { options, range, results } = outcome;
    const seeds = isTimed && results.length > 0 ? results.length : seedCount(range);
    const row = gradeRow(this.job.name, test, seeds, outcome);
    const failure = results.find((result) => !isAsExpected(result));
    if (failure === undefined || !isGoCode(options.impl!)) return row;
    const details = await this.explain(test, options, failure);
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
    const runs = await this.runner.open(test.scenario, options);
    const report = await runs.run({ from: { seed }, isTraced: true });
    if (report?.plan === undefined) return undefined;
    // Only a quick grade needs more here. A full grade prints the hint and saves a shrunk run at
    // its end.
    if (this.job.quick === undefined) return diagnose(report);
    const hint = hintFor(failure);
    const folder = runFolder(runs.info.name, seed);
    writeRun(folder, report);
    return [
      ...(hint === undefined ? [] : [`Expected: ${hint.guarantee} (${hint.source})`]),
      ...diagnose(report),
      `Trace: npx faultlab replay ${quoted(folder)}`,
    ];
  }
}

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
