/** Grades with scenarios of the simulator: ports of the official tests, and additional ones. */
import { availableParallelism, loadavg } from 'node:os';
import { isGoCode } from '../../go/wasm/node-loader.ts';
import { isAsExpected } from '../../harness/judge/result.ts';
import { counted } from '../../report/text/run.ts';
import { packs } from '../../scenarios/loaded-packs.ts';
import { essentialFailure } from '../essential-checks.ts';
import { FailureKinds } from '../failure-kinds.ts';
import { GoLanguage } from '../go/go-language.ts';
import { rowOf, type GradeRow } from '../grade-rows.ts';
import { scenarioNamed, type GradedTest } from '../grading.ts';
import type { Outcome, SeedTally, Unrun } from '../outcome.ts';
import {
  GradeRunner,
  isCostly,
  outcomeOf,
  runOf,
  type Attempt,
  type GradedRuns,
  type RunSettings,
} from '../run-graded.ts';
import type { SeedResults, TestResults, TestSpec } from '../run-test.ts';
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

  constructor(host: GradeHost, job: GradeJob, interrupted: AbortSignal, listener: GradeListener) {
    this.job = job;
    this.interrupted = interrupted;
    this.listener = listener;
    this.policy = policyFor(job);
    const length = this.policy.testsAtATime;
    this.runners = Array.from({ length }, () => host.newRunner(interrupted));
    this.tracer = host.newRunner(interrupted);
    this.go = new GoLanguage(job, this.tracer, interrupted, listener);
  }

  /** Announces all tests of the grade, so that a quick grade can divide its time among them. */
  plan(tests: readonly GradedTest[]): void {
    this.policy.plan(tests);
  }

  /**
   * Yields one outcome per test, in the order of the tests.
   * @param earlier the rows of the grade so far. The caller adds a row for each outcome
   */
  async *run(
    { file, tests }: ScenarioStage,
    earlier: readonly GradeRow[],
  ): AsyncGenerator<Outcome, void, void> {
    const language = isGoCode(file) ? this.go : typeScriptLanguage(file);
    const before = [...earlier];
    for (const test of tests) {
      if (this.whyNotRun(language, test, before) !== undefined) this.policy.skip(test);
    }
    const failed = new Set<GradedTest>();
    const results = this.grader.run(this.runners, {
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
      yield outcome;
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
      onResult: this.observerOf(file, test),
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

  private observerOf(file: string, test: GradedTest): TestSpec['onResult'] {
    // The result of a measurement, such as the size of the heap, differs from worker to worker.
    const isRepeatable = scenarioNamed(packs, test.scenario)?.once !== true;
    return (result, options, done) => {
      this.showStep(`${test.name}  ${counted(done, 'seed')}`);
      const maxEvents = Math.max(CHEAP_EVENTS, this.last?.result.events ?? Infinity);
      if (isRepeatable && !isCostly(result) && result.digest !== '' && result.events <= maxEvents)
        this.last = { file, ...runOf(test, options, result) };
    };
  }

  /** Collects the failures of a test, and adds their details to its outcome. */
  private async finish(
    language: Language,
    file: string,
    { outcome, results, runs }: GradedRuns,
  ): Promise<Outcome> {
    for (const run of runs) this.kinds.add(run.test, run.result, file);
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

function isMachineBusy(): boolean {
  return loadavg()[0]! > availableParallelism();
}

/** Returns true if a run's worker was killed, which leaves the run without a digest. */
function wasKilled({ results, stricter }: TestResults): boolean {
  return [...results, ...(stricter?.results ?? [])].some(({ digest }) => digest === '');
}
