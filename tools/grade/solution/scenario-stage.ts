/** Grades with scenarios of the simulator: ports of the official tests, and additional ones. */
import { availableParallelism, loadavg } from 'node:os';
import { isGoCode } from '../../go/wasm/node-loader.ts';
import { seedCount } from '../../../framework/definitions/define/seed-range.ts';
import { isAsExpected, type RunResult } from '../../../framework/definitions/judge/result.ts';
import { sum } from '../../../framework/common/sum.ts';
import { rampUp, type Ramp } from '../../../framework/loader/workers/node-ramp.ts';
import { counted } from '../../../framework/report/text/run.ts';
import { packs } from '../../../scenarios/loaded-packs.ts';
import { essentialFailure } from '../essential-checks.ts';
import { FailureKinds } from '../failure-kinds.ts';
import { GoLanguage } from '../go/go-language.ts';
import { exitCodeOfSeeds, rowOf, type GradeRow } from '../grade-rows.ts';
import { weighted, type GradedTest } from '../grading.ts';
import { scenarioNamed } from '../../../framework/pack/registry.ts';
import { gradeFailureOf, type Outcome, type SeedTally, type Unrun } from '../outcome.ts';
import { unwrittenPart } from '../../../framework/definitions/judge/run-failure.ts';
import {
  GradeRunner,
  isCostly,
  outcomeOf,
  type Attempt,
  type GradedRuns,
  type RunSettings,
  type TestRun,
} from '../run-graded.ts';
import { onlySeed, type SeedResults, type TestResults } from '../run-test.ts';
import { cheapestFirst, costOf } from '../test-order.ts';
import {
  runOptionsOf,
  type GradeHost,
  type GradeJob,
  type GradeListener,
  type LastRun,
  type Runner,
} from './job.ts';
import { typeScriptLanguage, type Language } from './language.ts';
import { policyFor, type FailedTest, type ScenarioPolicy } from './scenario-policy.ts';
import type { ScenarioStage } from './stages.ts';
import { Bail, isFailureCode } from '../../../framework/harness/sweep/bail.ts';
import { exitCodeOf } from '../../../framework/definitions/judge/exit-code.ts';

/** A longer run is repeated to check its determinism only if there is no shorter one. */
const CHEAP_EVENTS = 3000;

/** Runs the scenario stages of one grade, and collects their failures. */
export class ScenarioRunner {
  readonly kinds: FailureKinds = new FailureKinds(
    (result) => essentialFailure(packs, result) !== undefined,
  );
  last: LastRun | undefined;
  private readonly job: GradeJob;
  private readonly interrupted: AbortSignal;
  private readonly listener: GradeListener;
  private readonly runners: readonly Runner[];
  private readonly tracer: Runner;
  private readonly go: Language;
  private readonly grader = new GradeRunner(packs);
  private readonly policy: ScenarioPolicy;
  /** The latest progress line about a test, which an explanation replaces for a while. */
  private step = '';
  private readonly ramp: Ramp<Runner>;
  /** The work of the grade, in recorded events. */
  private readonly work = { done: 0, waiting: 0 };
  private readonly firstResults = new Map<GradedTest, RunResult>();
  private hasShownFailure = false;

  constructor(host: GradeHost, job: GradeJob, interrupted: AbortSignal, listener: GradeListener) {
    this.job = job;
    this.interrupted = interrupted;
    this.listener = listener;
    this.policy = policyFor(job);
    const length = this.policy.testsAtATime;
    this.runners = Array.from({ length }, () => host.newRunner(interrupted));
    const isFixed = job.jobs !== undefined || job.isQuick === true;
    this.ramp = rampUp(this.runners, isFixed ? length : 1, () => this.work);
    this.tracer = host.newRunner(interrupted);
    this.go = new GoLanguage(job, this.tracer, interrupted, listener);
  }

  /** Announces all tests of the grade, so that a quick grade can divide its time among them. */
  plan(tests: readonly GradedTest[]): void {
    this.policy.plan(tests);
  }

  /**
   * Yields one outcome per test, in the order of the tests. With `--bail`, the tests whose first
   * seeds have failed come first.
   * @param earlier the rows of the grade so far. The caller adds a row for each outcome
   */
  async *run(
    { file, tests, unwritten = [] }: ScenarioStage,
    earlier: readonly GradeRow[],
  ): AsyncGenerator<Outcome, void, void> {
    const { isQuick = false, repeated = [], bail, range } = this.job;
    this.work.waiting = sum(tests, (test) => costOf(test) * seedCount(weighted(range, test)));
    // These two kinds of grade start with one seed per test anyway.
    if (isQuick || repeated.length > 0) return yield* this.runWhole(file, tests, earlier);
    const known = tests.filter((test) => this.job.earlier?.some(({ name }) => name === test.name));
    yield* this.runWhole(file, known, earlier);
    const rest = tests.filter((test) => !known.includes(test));
    const written = rest.filter(({ name }) => !unwritten.includes(name));
    const failed = await this.runFirstSeeds(file, written, earlier);
    const urgent = bail === undefined ? [] : rest.filter((test) => failed.includes(test));
    yield* this.runWhole(file, urgent, earlier);
    yield* this.runWhole(
      file,
      rest.filter((test) => !urgent.includes(test)),
      earlier,
    );
  }

  /** Runs one seed of each test, the cheapest first, and returns the tests that fail. */
  private async runFirstSeeds(
    file: string,
    tests: readonly GradedTest[],
    earlier: readonly GradeRow[],
  ): Promise<GradedTest[]> {
    const { range } = this.job;
    const language = this.languageOf(file);
    const exitCodes = earlier.map(exitCodeOfSeeds);
    const bail = new Bail(this.job.bail).add(...exitCodes);
    this.hasShownFailure ||= exitCodes.some(isFailureCode);
    const results = this.grader.run(this.ramp.workers, {
      tasks: cheapestFirst(tests).map((test) => ({ test })),
      start: ({ test }) => {
        const settings = this.whyNotRun(language, test, earlier) ?? this.start(file, test);
        if ('kind' in settings) return settings;
        return { ...settings, ...onlySeed(range.prefix + range.first), endsAtFailure: true };
      },
      end: (_task, attempt) => 'outcome' in attempt && attempt.outcome.tally.failed.length > 0,
      isAboutCode: language.isAboutCode,
      unrunAfter: (error, { test }, runner) => language.unrunAfter(error, test, runner),
    });
    const failed: GradedTest[] = [];
    for await (const { attempt } of results) {
      if (!('runs' in attempt) || attempt.runs[0] === undefined) continue;
      const { test, result } = attempt.runs[0];
      this.firstResults.set(test, result);
      if (isBug(result)) {
        failed.push(test);
        bail.add(exitCodeOf(result));
        // A killed run may be the fault of a busy machine, so it must be repeated first.
        if (!this.hasShownFailure && result.digest !== '')
          this.listener.onEarlyFailure?.(test, gradeFailureOf(result));
        this.hasShownFailure = true;
      }
      // Only the run for the score limits the time that costly runs can waste.
      if (isCostly(result) || bail.isReached) break;
    }
    return failed;
  }

  /** Runs the remaining seeds of each test, and yields the outcomes in the order of the tests. */
  private async *runWhole(
    file: string,
    tests: readonly GradedTest[],
    earlier: readonly GradeRow[],
  ): AsyncGenerator<Outcome, void, void> {
    const language = this.languageOf(file);
    const before = [...earlier];
    for (const test of tests) {
      if (this.whyNotRun(language, test, before) !== undefined) this.policy.skip(test);
    }
    const failed = new Set<GradedTest>();
    const results = this.grader.run(this.ramp.workers, {
      tasks: tests.map((test) => ({ test })),
      start: ({ test }) => {
        const failedBefore = tests.slice(0, tests.indexOf(test)).filter((one) => failed.has(one));
        return this.whyNotRun(language, test, before, failedBefore) ?? this.start(file, test);
      },
      end: ({ test }, attempt) => {
        if (!('outcome' in attempt)) {
          this.policy.skip(test);
          return false;
        }
        const { tally, stricter } = attempt.outcome;
        if (tally.failed.length > 0) failed.add(test);
        return this.job.bail !== undefined && (failed.has(test) || stricter !== undefined);
      },
      isAboutCode: language.isAboutCode,
      unrunAfter: (error, { test }, runner) => language.unrunAfter(error, test, runner),
      // A busy machine can cause a run to be killed. The code fails only if it is killed twice.
      isDoubtful: (runs) => wasKilled(runs) && isMachineBusy(),
    });
    for await (const {
      task: { test },
      attempt,
    } of results) {
      // Check again whether to skip this test, now that all earlier tests have finished. The report
      // then does not depend on the order in which parallel tests finished.
      const final = this.whyNotRun(language, test, earlier) ?? this.withoutForfeit(attempt);
      const outcome =
        'outcome' in final
          ? await this.finish(language, file, final)
          : outcomeOf(test, final, this.job.range);
      const hasFailed = outcome.kind === 'ran' && outcome.tally.failed.length > 0;
      // A test that was interrupted has no result, unless it has already failed.
      if (this.interrupted.aborted && !hasFailed) return;
      this.firstResults.delete(test);
      yield outcome;
    }
  }

  /** The number of first seeds whose tests have not got an outcome. */
  get unreportedRuns(): number {
    return this.firstResults.size;
  }

  async close(): Promise<void> {
    this.ramp.stop();
    await Promise.all([...this.runners, this.tracer].map((runner) => runner.close()));
  }

  private languageOf(file: string): Language {
    return isGoCode(file) ? this.go : typeScriptLanguage(file);
  }

  /**
   * Returns why earlier results make a test pointless, or undefined if it should run.
   * @param alsoFailed earlier tests that have failed and are not in `earlier` yet
   */
  private whyNotRun(
    language: Language,
    test: GradedTest,
    earlier: readonly GradeRow[],
    alsoFailed: readonly FailedTest[] = [],
  ): Unrun | undefined {
    const rows = earlier.filter(({ lab }) => lab === test.lab);
    const unrun = language.whyNotRun?.(test, rows);
    if (unrun !== undefined) return unrun;
    const isUndecided = (row: GradeRow): boolean => row.isOfficial && row.verdict === 'unknown';
    const reason = this.policy.whyPointless(test, [
      ...rows.filter((row) => row.failed.length > 0 && !isUndecided(row)),
      ...alsoFailed.filter(({ lab }) => lab === test.lab),
    ]);
    return reason === undefined ? undefined : { kind: 'skipped', reason };
  }

  private start(file: string, test: GradedTest): RunSettings | Unrun {
    if (this.interrupted.aborted) return { kind: 'skipped', reason: 'interrupted' };
    const allowance = this.policy.allowanceFor(test);
    if ('notRun' in allowance) return { kind: 'skipped', reason: allowance.notRun };
    this.showStep(test.name);
    return {
      ...allowance,
      options: runOptionsOf(this.job, file, test),
      workers: this.policy.workersPerTest,
      firstResult: this.firstResults.get(test),
      onResult: (_result, _options, done) => {
        this.work.done += costOf(test);
        this.work.waiting -= costOf(test);
        this.showStep(`${test.name}  ${counted(done, 'seed')}`);
      },
    };
  }

  private showStep(step: string): void {
    this.step = step;
    this.listener.onStep?.(step);
  }

  /** A quick grade has no points to forfeit. */
  private withoutForfeit(attempt: Attempt): Attempt {
    const isFree = this.job.isQuick === true && 'kind' in attempt && attempt.kind === 'forfeited';
    return isFree ? { kind: 'skipped', reason: attempt.reason } : attempt;
  }

  /** Remembers a run as {@link last} if it is cheap to repeat. */
  private remember(file: string, { test, result }: TestRun): void {
    // The result of a measurement, such as the size of the heap, differs from worker to worker.
    const isRepeatable = scenarioNamed(packs, test.scenario)?.once !== true;
    const maxEvents = Math.max(CHEAP_EVENTS, this.last?.result.events ?? Infinity);
    if (isRepeatable && !isCostly(result) && result.digest !== '' && result.events <= maxEvents)
      this.last = { file, test, result };
  }

  /** Collects the failures of a test, and adds their details to its outcome. */
  private async finish(
    language: Language,
    file: string,
    { outcome, results, runs }: GradedRuns,
  ): Promise<Outcome> {
    for (const run of runs) {
      this.kinds.add(run.test, run.result, file);
      this.remember(file, run);
    }
    this.listener.onVerdict?.(rowOf(this.job.name, outcome));
    const withDetails = async (tally: SeedTally, own: SeedResults): Promise<SeedTally> =>
      (await language.withDetails?.(tally, outcome.test, own)) ?? tally;
    // A quick grade shows one failure per test, which may be a result of the run with all checks.
    const own = results.results.find((result) => !isAsExpected(result));
    const isHidden =
      this.job.isQuick === true && own !== undefined && !results.stricter?.results.includes(own);
    const stricter =
      outcome.stricter && !isHidden
        ? await withDetails(outcome.stricter, results.stricter!)
        : outcome.stricter;
    const tally = await withDetails(outcome.tally, results);
    if ((stricter ?? tally).failed.length > 0) this.showStep(this.step);
    return { ...outcome, tally, stricter };
  }
}

/** Returns true if a run has failed, and is neither inconclusive nor about unwritten code. */
function isBug(result: RunResult): boolean {
  return isFailureCode(exitCodeOf(result)) && unwrittenPart(result) === undefined;
}

function isMachineBusy(): boolean {
  return loadavg()[0]! > availableParallelism();
}

/** Returns true if a run's worker was killed, which leaves the run without a digest. */
function wasKilled({ results, stricter }: TestResults): boolean {
  return [...results, ...(stricter?.results ?? [])].some(({ digest }) => digest === '');
}
