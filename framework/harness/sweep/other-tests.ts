/** The results of the graded tests that a sweep of a lab or system runs between its seeds. */
import { groupBy } from '../group-by.ts';
import { FailureNumbers } from '../judge/failure-key.ts';
import type { RunResult } from '../judge/result.ts';

export interface SkippedTest {
  readonly test: string;
  /** A clause that can follow "because". */
  readonly reason: string;
}

/** The other tests of a sweep, as they are known before it starts. */
export interface OtherTests {
  /** The names of the tests that take turns. */
  readonly planned: readonly string[];
  readonly skipped: readonly SkippedTest[];
  /** A hash of their code under test, which may have more files than that of the sweep's seeds. */
  readonly code?: string | undefined;
}

/** One run of another test. It has passed unless `failure` or `skipped` is set. */
export interface OtherRun {
  readonly test: string;
  readonly seed: string;
  readonly events: number;
  readonly failure?: RunResult | undefined;
  /** Why the test cannot run with this code, as a clause that can follow "because". */
  readonly skipped?: string | undefined;
}

/** A seed of a sweep, and the runs that followed it. They are saved, resumed and merged as one. */
export interface SweptSeed extends RunResult {
  readonly otherRuns?: readonly OtherRun[];
}

/** The tests that fail in the same way, and the shortest of their failed runs. */
export interface FailedTests {
  /** The test of `smallest` comes first. */
  readonly tests: readonly string[];
  readonly count: number;
  readonly signature: string;
  readonly smallest: RunResult;
}

export interface OtherTestsSummary {
  readonly passed: readonly string[];
  readonly failed: readonly string[];
  /** The tests whose first turn had not come when the sweep ended. */
  readonly notReached: readonly string[];
  readonly skipped: readonly SkippedTest[];
  readonly runs: number;
  readonly events: number;
}

/** Summarizes the runs of the other tests. A test ends with its first run that does not pass. */
export class OtherTestsTally {
  private readonly tests: OtherTests;
  private readonly lastRuns = new Map<string, OtherRun>();
  private runs = 0;
  private events = 0;
  /** The failed runs, one per test. */
  readonly failures: { readonly test: string; readonly result: RunResult }[] = [];

  constructor(tests: OtherTests) {
    this.tests = tests;
  }

  hasEnded(test: string): boolean {
    const { failure, skipped } = this.lastRuns.get(test) ?? {};
    return (failure ?? skipped) !== undefined;
  }

  /** Ignores a run of a test that has ended, which another worker or shard could not know. */
  add(run: OtherRun): void {
    const { test, failure, skipped, events } = run;
    if (this.hasEnded(test)) return;
    this.lastRuns.set(test, run);
    if (skipped !== undefined) return;
    this.runs++;
    this.events += events;
    if (failure !== undefined) this.failures.push({ test, result: failure });
  }

  summary(): OtherTestsSummary {
    const { lastRuns, runs, events } = this;
    const skipped = [...lastRuns.values()].flatMap(({ test, skipped: reason }) =>
      reason === undefined ? [] : { test, reason },
    );
    return {
      passed: [...lastRuns.keys()].filter((test) => !this.hasEnded(test)),
      failed: this.failures.map(({ test }) => test),
      notReached: this.tests.planned.filter((test) => !lastRuns.has(test)),
      skipped: [...this.tests.skipped, ...skipped],
      runs,
      events,
    };
  }

  /** Returns one group per kind of failure, the one with the shortest run first. */
  groups(): FailedTests[] {
    const numbers = new FailureNumbers();
    const sorted = this.failures.toSorted((a, b) => a.result.events - b.result.events);
    return [...groupBy(sorted, ({ result }) => numbers.of(result)).values()].map((group) => {
      const smallest = group[0]!.result;
      const signature = smallest.signature ?? smallest.verdict;
      return { signature, count: group.length, smallest, tests: group.map(({ test }) => test) };
    });
  }
}
