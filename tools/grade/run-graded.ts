/**
 * The second stage of a grade: the loop that runs tests. The command, a class, the watch screen and
 * the browser all use it, and differ only in their {@link Schedule}.
 */
import { CheckTable } from '../../framework/definitions/define/check-table.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import { seedCount, type SeedRange } from '../../framework/definitions/define/seed-range.ts';
import { isAsExpected, type RunResult } from '../../framework/definitions/judge/result.ts';
import { sum } from '../../framework/common/sum.ts';
import { inOrder } from '../../framework/loader/workers/in-order.ts';
import { decideEssentialChecks } from './essential-checks.ts';
import type { GradedTest } from './grading.ts';
import { scenarioLayers, scenarioNamed } from '../../framework/pack/registry.ts';
import { failuresOfLaterRounds } from './later-rounds.ts';
import { isHopeless, MAX_FAILURES } from './limits.ts';
import { tallyOf, type Outcome, type RanOutcome, type SeedTally, type Unrun } from './outcome.ts';
import { unwrittenPart } from '../../framework/definitions/judge/run-failure.ts';
import {
  runTest,
  type SeedResults,
  type TestHost,
  type TestOptions,
  type TestResults,
  type TestSpec,
} from './run-test.ts';

/** A failed run with more events than this counts as costly, like a run that hangs. */
const COSTLY_EVENTS = 5_000_000;

/** A run that misses a deadline after this many events decides its test, because it is slow. */
const LATE_EVENTS = 20_000;

/** A component gets no more runs once this many of them have been costly. */
const MAX_COSTLY_RUNS = 2;

/** A run, and its test with the settings that repeat it. */
export interface TestRun {
  readonly test: GradedTest;
  readonly result: RunResult;
}

/** A test's outcome, and the runs behind it. */
export interface GradedRuns {
  readonly outcome: RanOutcome;
  readonly results: TestResults;
  readonly runs: readonly TestRun[];
}

/** The runs of a test, or the reason why it has none. */
export type Attempt = GradedRuns | Unrun;

/** The code and the seeds with which a test runs. */
export interface RunSettings
  extends
    Pick<TestSpec, 'options' | 'range' | 'workers' | 'hasTime' | 'firstResult'>,
    Partial<Pick<TestSpec, 'onResult'>> {
  /**
   * True to end at the first failure, even if only a stricter check finds it. The test then makes
   * none of the further runs that a score needs.
   */
  readonly endsAtFailure?: boolean;
}

/** Chooses the tests of a grade and their seeds. A task is a test and the schedule's own data. */
export interface Schedule<Task extends { readonly test: GradedTest }, Host = TestHost> {
  /** The next task is read only when a host is idle, so it can depend on the results so far. */
  readonly tasks: Iterable<Task>;
  /** Starts a task whose test has no obstacle. Returns how it runs, or why it is left out. */
  start(task: Task): RunSettings | Unrun;
  /**
   * Called as soon as a task has ended. Returns true if no other task may start before the caller
   * has handled the result.
   */
  end?(task: Task, attempt: Attempt): boolean;
  /** Returns true for an error that is about the graded code. Any other error ends the grade. */
  isAboutCode(error: unknown): error is Error;
  /**
   * Returns the result of a test after an error about its code. By default, the test and all later
   * tests with the same layers count as not compiled.
   */
  unrunAfter?(error: Error, task: Task, host: Host): Unrun | undefined;
  /** Returns true if the machine may have caused a test's failure. The test then runs once more. */
  isDoubtful?(results: TestResults): boolean;
}

/** Runs the tests of one solution, and limits the time that each of its components can waste. */
export class GradeRunner {
  private readonly packs: readonly Pack[];
  /** The number of costly runs of each test, in the order in which the tests have started. */
  private readonly costlyRuns = new Map<GradedTest, number>();
  /** The errors with which code was rejected, by the layers of the test that loaded it. */
  private readonly rejections = new Map<string, string>();

  constructor(packs: readonly Pack[]) {
    this.packs = packs;
  }

  /**
   * Runs one task per host at a time, and yields the results in the order of the tasks.
   * @param hosts a promise stands for a host that joins later
   */
  async *run<Task extends { readonly test: GradedTest }, Host extends TestHost>(
    hosts: readonly (Host | Promise<Host>)[],
    schedule: Schedule<Task, Host>,
  ): AsyncGenerator<{ readonly task: Task; readonly attempt: Attempt }, void, void> {
    const work = async (host: Host, task: Task) => {
      const attempt = this.obstacleTo(task.test) ?? (await this.attempt(host, task, schedule));
      return { task, attempt, pauses: schedule.end?.(task, attempt) === true };
    };
    for await (const done of inOrder(hosts, schedule.tasks, work, ({ pauses }) => pauses)) {
      // All earlier tests have now ended, so the result does not depend on the number of hosts.
      const forfeit = this.costlyRuns.has(done.task.test)
        ? this.forfeitOf(done.task.test)
        : undefined;
      yield { task: done.task, attempt: forfeit ?? done.attempt };
    }
  }

  /** Returns why a test cannot run, or undefined if it can. */
  private obstacleTo(test: GradedTest): Unrun | undefined {
    if (test.missingExports !== undefined) return { kind: 'notImplemented' };
    const errors = test.loadError ?? this.rejections.get(this.layersOf(test));
    if (errors !== undefined) return { kind: 'notCompiled', errors };
    return this.forfeitOf(test);
  }

  private forfeitOf(test: GradedTest): Unrun | undefined {
    if (!this.hasTooManyCostlyRuns(test)) return undefined;
    const cause = `earlier runs of ${test.component} did not end`;
    return { kind: 'forfeited', reason: 'an earlier run did not end', cause };
  }

  private async attempt<Task extends { readonly test: GradedTest }, Host extends TestHost>(
    host: Host,
    task: Task,
    schedule: Schedule<Task, Host>,
  ): Promise<Attempt> {
    const { test } = task;
    const settings = schedule.start(task);
    if ('kind' in settings) return settings;
    try {
      if (settings.endsAtFailure === true) return await runUntilFailure(host, test, settings);
      this.costlyRuns.set(test, 0);
      let runs = await this.runForScore(host, test, settings);
      if (schedule.isDoubtful?.(runs.results) === true)
        runs = await this.runForScore(host, test, { ...settings, firstResult: undefined });
      const { results, stricter } = runs.results;
      this.costlyRuns.set(test, [...results, ...(stricter?.results ?? [])].filter(isCostly).length);
      return runs;
    } catch (error) {
      if (!schedule.isAboutCode(error)) throw error;
      const unrun = schedule.unrunAfter?.(error, task, host);
      if (unrun !== undefined) return unrun;
      this.rejections.set(this.layersOf(test), error.message);
      return { kind: 'notCompiled', errors: error.message };
    }
  }

  /** Runs a test until its outcome is decided. */
  private async runForScore(
    host: TestHost,
    test: GradedTest,
    spec: RunSettings,
  ): Promise<GradedRuns> {
    const { scenario, isOfficial, eventChecks } = test;
    const checks = CheckTable.of(scenarioNamed(this.packs, scenario));
    const results = await runTest(host, {
      onResult: () => undefined,
      ...spec,
      scenario,
      isOfficial,
      eventChecks,
      observers: test.unscored === 'observers' ? checks.namesWith('observer') : undefined,
      isDecided: (done) => this.isDecided(test, done),
    });
    const { repeated, ...essential } = await decideEssentialChecks(host, this.packs, test, results);
    const later = await failuresOfLaterRounds(host, results);
    const { stricter } = results;
    const strictResults = stricter?.results ?? [];
    return {
      outcome: {
        kind: 'ran',
        test,
        tally: tallyFor(test, spec, results),
        stricter: stricter && tallyFor(test, spec, stricter),
        wallMs: sum([...new Set([...results.results, ...strictResults])], ({ wallMs }) => wallMs),
        ...essential,
      },
      results,
      runs: [
        ...(repeated?.failures ?? []).map((result) => runOf(test, repeated!.options, result)),
        ...strictResults.map((result) => ({ test, result })),
        ...results.results
          .filter((result) => !strictResults.includes(result))
          .map((result) => runOf(test, results.options, result)),
        ...later.map(({ options, result }) => runOf(test, options, result)),
      ],
    };
  }

  private layersOf({ scenario }: GradedTest): string {
    return scenarioLayers(this.packs, scenario).join();
  }

  private isDecided(test: GradedTest, results: readonly RunResult[]): boolean {
    const hasFailed = results.map((result) => !isAsExpected(result));
    return (
      results.some((result) => isCostly(result) || unwrittenPart(result) !== undefined) ||
      // A later seed of a system may still fail an essential check, which limits the score.
      (test.lab !== undefined &&
        (hasFailed.filter(Boolean).length >= MAX_FAILURES || results.some(isLongAndLate))) ||
      isHopeless(hasFailed)
    );
  }

  /**
   * Counts the runs of the component's earlier tests. In a lab, those of later parts do not count.
   * A test that is not scored must not cost the points of others.
   */
  private hasTooManyCostlyRuns(test: GradedTest): boolean {
    const { component, lab, part } = test;
    const started = [...this.costlyRuns];
    const position = started.findIndex(([other]) => other === test);
    const own = started
      .slice(0, position < 0 ? undefined : position)
      .filter(([other]) => other.component === component && other.unscored !== 'all')
      .filter(([other]) => lab === undefined || other.part <= part);
    return sum(own, ([, count]) => count) >= MAX_COSTLY_RUNS;
  }
}

async function runUntilFailure(
  host: TestHost,
  test: GradedTest,
  settings: RunSettings,
): Promise<GradedRuns> {
  const results = await runTest(host, {
    onResult: () => undefined,
    ...settings,
    scenario: test.scenario,
    isOfficial: false,
    isDecided: (done) => !done.every(isAsExpected),
  });
  const runs = results.results.map((result) => ({ test, result }));
  return {
    outcome: { kind: 'ran', test, tally: tallyFor(test, settings, results) },
    results,
    runs,
  };
}

function tallyFor(test: GradedTest, { hasTime }: RunSettings, own: SeedResults): SeedTally {
  // A test with a time limit is complete, however few seeds it ran.
  return tallyOf(test, (hasTime && own.results.length) || seedCount(own.range), own);
}

/** @param range the seeds that were planned */
export function outcomeOf(test: GradedTest, attempt: Attempt, range: SeedRange): Outcome {
  return 'outcome' in attempt ? attempt.outcome : { ...attempt, test, seeds: seedCount(range) };
}

/** Pairs a run with its test, which gets the settings that the run used. */
export function runOf(test: GradedTest, { set = [] }: TestOptions, result: RunResult): TestRun {
  return { test: { ...test, set }, result };
}

function isLongAndLate(result: RunResult): boolean {
  return !isAsExpected(result) && result.class === 'liveness' && result.events > LATE_EVENTS;
}

/** Returns true if a failed run hung, crashed its worker or produced events endlessly. */
export function isCostly(result: RunResult): boolean {
  return !isAsExpected(result) && (result.digest === '' || result.events > COSTLY_EVENTS);
}
