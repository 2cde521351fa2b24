/** Decides which seeds, how much time and how many cores each scenario of a grade gets. */
import { availableParallelism } from 'node:os';
import {
  seedCount,
  type SeedRange,
  parseSeedRange,
} from '../../../framework/definitions/define/seed-range.ts';
import { weighted, type GradedTest } from '../grading.ts';
import type { GradeRow } from '../grade-rows.ts';
import type { GradeJob } from './job.ts';
import { MAX_FAILURES, TOO_MANY_FAILURES } from '../limits.ts';
import { QuickBudget } from './quick-budget.ts';
import { onlySeed, type TestSpec } from '../run-test.ts';

/** With this many seeds per worker, the workers share each test instead of taking one each. */
const MIN_SHARED_SEEDS = 20;

/** The default limit on the tests of a scored grade that run at a time, each in its own heap. */
const MAX_TESTS_AT_A_TIME = 10;

/** The maximum number of seeds that `--duration` adds to one scenario. */
const MAX_EXTRA_SEEDS = 1_000_000;

/** The maximum number of seeds that a quick grade gives to one additional scenario. */
const MAX_QUICK_SEEDS = 20;

/** The default limit on the workers of a quick grade. Each has to compile the solution again. */
const MAX_QUICK_WORKERS = 8;

/** The seeds that one test may run, and the test's time limit if it has one. */
export type Allowance = Pick<TestSpec, 'range' | 'hasTime'>;

/** The fields of a failed test that decide which later tests are left out. */
export type FailedTest = Pick<GradeRow, 'lab' | 'part' | 'isOfficial'>;

/** The decisions in which a quick grade and a scored grade differ. */
export interface ScenarioPolicy {
  readonly testsAtATime: number;
  readonly workersPerTest: number;
  /** Announces all tests of the grade, before the first one starts. */
  plan(tests: readonly GradedTest[]): void;
  /** Announces that a test will not run. */
  skip(test: GradedTest): void;
  /** Returns why the failed tests of its lab make a test pointless, or undefined if they do not. */
  whyPointless(test: GradedTest, failed: readonly FailedTest[]): string | undefined;
  /** Returns the allowance of a test that is about to start, or why it does not run. */
  allowanceFor(test: GradedTest): Allowance | { readonly notRun: string };
}

/** Returns the policy for the mode of a grade. */
export function policyFor(job: GradeJob): ScenarioPolicy {
  return job.isQuick === true ? quickPolicy(job) : scoredPolicy(job);
}

/** A scored grade runs every test. Different tests run side by side, unless each is very long. */
function scoredPolicy({ range, jobs, extraMs = 0, repeated = [] }: GradeJob): ScenarioPolicy {
  const workers = jobs ?? availableParallelism();
  const isShared = extraMs > 0 || seedCount(range) >= MIN_SHARED_SEEDS * workers;
  let extraMsPerTest = 0;
  return {
    testsAtATime: isShared ? 1 : (jobs ?? Math.min(workers, MAX_TESTS_AT_A_TIME)),
    workersPerTest: isShared ? workers : 1,
    plan(tests) {
      const chaos = tests.filter((test) => test.isChaos === true && !test.missingExports);
      extraMsPerTest = extraMs / Math.max(1, chaos.length);
    },
    skip: () => undefined,
    whyPointless: () => undefined,
    allowanceFor(test) {
      const stored = repeated.find(({ name }) => name === test.name);
      if (stored !== undefined) return onlySeed(stored.seed);
      return test.isChaos === true && extraMs > 0
        ? extended(weighted(range, test), extraMsPerTest)
        : { range: weighted(range, test) };
    },
  };
}

/** Allows all seeds of a range, and then further seeds for `extraMs`. */
function extended(range: SeedRange, extraMs: number): Allowance {
  let endMs: number | undefined;
  return {
    range: { ...range, last: range.last + MAX_EXTRA_SEEDS },
    hasTime: (done) =>
      done < seedCount(range) || performance.now() < (endMs ??= performance.now() + extraMs),
  };
}

/** A quick grade has few seeds per test, so it runs one test per core. */
function quickPolicy({ range, jobs, repeated = [] }: GradeJob): ScenarioPolicy {
  const testsAtATime = jobs ?? Math.min(availableParallelism(), MAX_QUICK_WORKERS);
  // Random faults find the bugs that remain after the official tests, so each part gets some.
  let essential: readonly GradedTest[] = [];
  let budget = new QuickBudget([], testsAtATime);
  return {
    testsAtATime,
    workersPerTest: 1,
    plan(tests) {
      const additional = tests.filter(({ isOfficial }) => !isOfficial);
      budget = new QuickBudget(additional, testsAtATime);
      const chaos = additional.filter(({ isChaos }) => isChaos);
      essential = [...Map.groupBy(chaos, ({ part }) => part).values()].map(([first]) => first!);
    },
    skip: (test) => budget.skip(test),
    whyPointless(test, failed) {
      const comparable = failed.filter(
        ({ part, isOfficial }) => part === test.part && isOfficial === test.isOfficial,
      );
      if (comparable.length >= MAX_FAILURES) return TOO_MANY_FAILURES;
      return !test.isOfficial &&
        failed.some(({ part, isOfficial }) => isOfficial && part === test.part)
        ? 'an official test of the same part has failed'
        : undefined;
    },
    allowanceFor(test) {
      const stored = repeated.find(({ name }) => name === test.name);
      if (test.isOfficial) return stored ? onlySeed(stored.seed) : { range: weighted(range, test) };
      const hasTime = budget.start(test);
      // With --only-failed, rerun a stored failure even if the time is up, because that is the
      // result that the user asked for.
      if (!hasTime() && stored === undefined && !essential.includes(test)) {
        return { notRun: 'the time for a quick grade is over' };
      }
      const unused = repeated.length > 0 ? MAX_QUICK_SEEDS + 1 : 1;
      const { prefix, first } = parseSeedRange(stored?.seed ?? String(unused));
      return { range: { prefix, first, last: first + MAX_QUICK_SEEDS - 1 }, hasTime };
    },
  };
}
