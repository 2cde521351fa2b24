import type { Trial } from './trials.ts';

/** The outcome of testing a mutant. */
export type Outcome =
  | { readonly kind: 'caught'; readonly by: Trial; readonly check: string }
  /** The mutant's run was aborted, because it took far more steps than the original code needs. */
  | { readonly kind: 'hung' }
  /** The mutated expression had the same value as the original in every run. */
  | { readonly kind: 'unchanged' }
  /** The mutant computed different values, but all checks passed. */
  | { readonly kind: 'survived' };

/** The result of running one test and seed (a trial) with the unmutated code. */
interface OriginalRun {
  readonly trial: Trial;
  readonly events: number;
  readonly steps: number;
  /**
   * The IDs of the mutants whose expression would have had a different value in this run. Any other
   * mutant would behave exactly like the original, so it can skip this run.
   */
  readonly differing: ReadonlySet<number>;
}

const NONE = -1;

/**
 * Tests mutants one at a time. A mutant is tested only in the runs in which its expression has a
 * different value than the original expression.
 */
export class MutantTester {
  private readonly runs: OriginalRun[] = [];
  private readonly catches = new Map<string, number>();
  private mutant = NONE;
  private differing = new Set<number>();
  private steps = 0;
  private maxSteps = Infinity;

  /** The global functions that the instrumented code calls. */
  readonly hooks = {
    $choose: (id: number, right: unknown, ...wrong: unknown[]): unknown => {
      this.step();
      const at = this.mutant - id;
      if (at >= 0 && at < wrong.length) return wrong[at];
      if (this.mutant !== NONE) return right;
      for (const [i, value] of wrong.entries()) if (value !== right) this.differing.add(id + i);
      return right;
    },
    $turn: (): void => this.step(),
  };

  /**
   * Runs one test and seed with the unmutated code, and records which mutants would have changed
   * the run. Call this before testing mutants. Throws if the unmutated code fails the test.
   */
  async recordOriginal(trial: Trial): Promise<void> {
    this.differing = new Set();
    this.steps = 0;
    const { verdict, reason, events } = await trial.run();
    if (verdict !== 'pass') {
      throw new Error(`the unmutated code fails ${trial.test}, seed ${trial.seed}: ${reason}`);
    }
    this.runs.push({ trial, events, steps: this.steps, differing: this.differing });
  }

  /**
   * Runs the tests and seeds whose execution a mutant changes, until one of them detects it.
   * @param maxEvents no further run starts once the mutant's runs total this many events
   */
  async testMutant(mutant: number, maxEvents: number = Infinity): Promise<Outcome> {
    this.mutant = mutant;
    const runs = this.runs.filter(({ differing }) => differing.has(mutant));
    let events = 0;
    for (const { trial, steps } of runs.toSorted((a, b) => this.priority(a) - this.priority(b))) {
      if (events >= maxEvents) break;
      this.steps = 0;
      this.maxSteps = 30 * steps + 1_000_000;
      const result = await trial.run();
      const { verdict, checkTitle: check = verdict } = result;
      events += result.events;
      if (this.steps > this.maxSteps) return { kind: 'hung' };
      if (verdict === 'pass') continue;
      this.catches.set(trial.test, (this.catches.get(trial.test) ?? 0) + 1);
      return { kind: 'caught', by: trial, check };
    }
    return { kind: runs.length === 0 ? 'unchanged' : 'survived' };
  }

  /**
   * Returns the sort key that decides which runs a mutant is tested in first. Short runs, low seeds
   * and tests that have caught other mutants come first.
   */
  private priority({ trial, events }: OriginalRun): number {
    return ((events + 500) * trial.seed) / (1 + (this.catches.get(trial.test) ?? 0));
  }

  private step(): void {
    if (++this.steps > this.maxSteps)
      throw new Error(`the mutant exceeded its limit of ${this.maxSteps} steps`);
  }
}
