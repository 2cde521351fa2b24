/** Grades with scenarios of the simulator: ports of the official tests, and additional ones. */
import { availableParallelism, loadavg } from 'node:os';
import { diagnose } from '../../../go/diagnosis.ts';
import { isGoCode } from '../../../go/node-loader.ts';
import { seedCount, seedsIn, type SeedRange } from '../../../harness/define/seed-range.ts';
import type { GradedTest } from '../../../harness/grade/grading.ts';
import { isAsExpected, type RunResult } from '../../../harness/judge/result.ts';
import { FailureKinds } from '../../../report/grade/failure-kinds.ts';
import { emptyRow, gradeRow, type GradeRow } from '../../../report/grade/grade-rows.ts';
import { mayPassCourseRules } from '../../../report/grade/suite-rows.ts';
import { quoted } from '../../../report/shell-word.ts';
import { runFolder, writeRun } from '../../../report/store/node-output-folder.ts';
import { summarise } from '../../../report/sweep/tally.ts';
import { jobsFor } from '../../options/jobs.ts';
import { Runs } from '../../runs.ts';
import { takeWhile } from '../../take-while.ts';
import { isUsage } from '../../terminal/errors.ts';
import type { ScenarioStage } from './grade-plan.ts';
import type { GradeJob, GradeListener, LastRun } from './job.ts';
import { isHopeless, MAX_FAILURES, TOO_MANY_FAILURES } from './limits.ts';
import { hintFor } from './shrink-failures.ts';

/** A run that fails after this many events costs as much time as one that hangs. */
const COSTLY_EVENTS = 5_000_000;

/** After this many costly runs, no more runs are started. */
const MAX_COSTLY_RUNS = 2;

/** A grade has about this many runs per seed, which decides how many workers are worth starting. */
const RUNS_PER_SEED = 40;

/** A quick grade divides this much real time, in ms, among the additional scenarios. */
const QUICK_BUDGET_MS = 60_000;

/** The maximum number of seeds that a quick grade gives to one additional scenario. */
const MAX_QUICK_SEEDS = 20;

/** The seeds of one test, and the real time after which no further seed starts. */
interface Allowance {
  readonly range: SeedRange;
  readonly untilMs: number;
}

/** Runs the scenario stages of one grade in shared workers, and collects their failures. */
export class ScenarioRunner {
  readonly kinds: FailureKinds = new FailureKinds();
  last: LastRun | undefined;
  private readonly job: GradeJob;
  private readonly interrupted: AbortSignal;
  private readonly listener: GradeListener;
  private readonly explained = new Set<string>();
  private runs: Runs | undefined;
  private costlyRuns = 0;
  private deadlineMs: number | undefined;

  constructor(job: GradeJob, interrupted: AbortSignal, listener: GradeListener) {
    this.job = job;
    this.interrupted = interrupted;
    this.listener = listener;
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
          if (!isGoCode(file) || !isUsage(error)) throw error;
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
    await this.runs?.close();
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
    const isLate = performance.now() > (this.deadlineMs ?? Infinity) + QUICK_BUDGET_MS;
    return isLate ? 'the time for a quick grade is over' : undefined;
  }

  /** @param testsLeft the number of tests in the stage, from this one on */
  private allowanceFor(test: GradedTest, testsLeft: number): Allowance {
    const { range, quick } = this.job;
    if (quick === undefined || test.isOfficial) {
      const last = range.first + seedCount(range) * test.weight - 1;
      return { range: { ...range, last }, untilMs: Infinity };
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

  /** An official test counts as failed only if it also fails under the course's own rules. */
  private async runTest(file: string, test: GradedTest, allowance: Allowance): Promise<GradeRow> {
    const row = await this.runRow(file, test, allowance);
    if (!test.isOfficial || !row.failures.some(mayPassCourseRules)) return row;
    const withCourseRules = { ...test, set: [...test.set, 'rules=course'] };
    return {
      ...(await this.runRow(file, withCourseRules, allowance)),
      set: test.set,
      stricter: row,
    };
  }

  private async runRow(file: string, test: GradedTest, allowance: Allowance): Promise<GradeRow> {
    const { job, interrupted, costlyRuns } = this;
    const { set, schedule } = test;
    const seeds = job.quick === undefined ? seedCount(job.range) : MAX_QUICK_SEEDS;
    const workers = Math.min(job.jobs ?? jobsFor({}, seeds * RUNS_PER_SEED), seeds);
    this.listener.progress?.(test.name);
    const options = { impl: file, set, schedule, pack: job.pack };
    const runs = await Runs.next(this.runs, test.scenario, options, interrupted, workers);
    this.runs = runs;
    const { name, once, probes } = runs.info;
    const range = once ? { ...allowance.range, last: allowance.range.first } : allowance.range;
    let results = await this.runSeeds(runs, test, { ...allowance, range });
    if (isMachineBusy() && results.some(({ digest }) => digest === '')) {
      // A run may have been killed because of the load. Only code that is killed twice has failed.
      this.costlyRuns = costlyRuns;
      results = await this.runSeeds(runs, test, { ...allowance, range });
    }
    for (const result of results) this.kinds.add(test, result, file);
    const isTimed = allowance.untilMs < Infinity && results.length > 0;
    const summary = summarise(name, results, isTimed ? [] : probes, false);
    const row = gradeRow(job.name, test, isTimed ? results.length : seedCount(range), {
      results,
      summary,
    });
    const failure = results.find((result) => !isAsExpected(result));
    if (failure === undefined || !isGoCode(file)) return row;
    const details = await this.explain(runs, failure);
    return { ...row, failures: row.failures.with(0, { ...row.failures[0]!, details }) };
  }

  private async runSeeds(
    runs: Runs,
    test: GradedTest,
    { range, untilMs }: Allowance,
  ): Promise<RunResult[]> {
    const results: RunResult[] = [];
    const isUndecided = (): boolean =>
      this.costlyRuns < MAX_COSTLY_RUNS &&
      !results.some(isCostly) &&
      !isHopeless(results.map((result) => !isAsExpected(result)));
    const isWanted = (): boolean =>
      isUndecided() && (results.length === 0 || performance.now() < untilMs);
    for await (const result of runs.results(takeWhile(seedsIn(range), isWanted))) {
      if (result === undefined) break;
      results.push(result);
      this.listener.progress?.(`${test.name}  ${results.length} seeds`);
      if (isCostly(result)) this.costlyRuns++;
      else if (result.digest !== '') this.last = { file: runs.options.impl!, test, result };
      if (!isUndecided()) break;
    }
    return results;
  }

  /** Repeats the first failure of each kind with a trace, to find the lines that caused it. */
  private async explain(runs: Runs, failure: RunResult): Promise<string[] | undefined> {
    const { signature = failure.verdict, seed } = failure;
    if (this.explained.has(signature) || isCostly(failure)) return undefined;
    this.explained.add(signature);
    const report = await runs.run({ from: { seed }, isTraced: true });
    if (report?.plan === undefined) return undefined;
    // A full grade prints the hint and saves a shrunk run at its end.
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

function isMachineBusy(): boolean {
  return loadavg()[0]! > availableParallelism();
}

/** Returns true if a failed run hung, crashed its worker or produced events endlessly. */
function isCostly(result: RunResult): boolean {
  return !isAsExpected(result) && (result.digest === '' || result.events > COSTLY_EVENTS);
}
