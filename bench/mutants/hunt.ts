import type { Trial } from './trials.ts';

/** The outcome of testing a mutant. */
export type Fate =
  | { readonly is: 'caught'; readonly by: Trial; readonly check: string }
  /** The run was aborted because it took many times the steps of the original code. */
  | { readonly is: 'endless' }
  /** The mutated expression had the same value as the original in every run. */
  | { readonly is: 'idle' }
  /** The mutant computed different values, but all checks passed. */
  | { readonly is: 'unnoticed' };

/** A trial's run with the original, unmutated code. */
interface RightRun {
  readonly trial: Trial;
  readonly events: number;
  readonly steps: number;
  /** The mutants that would have computed a different value. All others would repeat this run. */
  readonly differing: ReadonlySet<number>;
}

const NONE = -1;

/** Tests mutants one at a time, each only in the trials in which it changes a value. */
export class Hunt {
  private readonly runs: RightRun[] = [];
  private readonly catches = new Map<string, number>();
  private mutant = NONE;
  private differing = new Set<number>();
  private steps = 0;
  private mostSteps = Infinity;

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
   * Records a trial with the original code. Call this before testing mutants. Throws if it fails.
   */
  async learn(trial: Trial): Promise<void> {
    this.differing = new Set();
    this.steps = 0;
    const { verdict, reason, events } = await trial.run();
    if (verdict !== 'pass') {
      throw new Error(`the right code fails ${trial.test}, seed ${trial.seed}: ${reason}`);
    }
    this.runs.push({ trial, events, steps: this.steps, differing: this.differing });
  }

  async fateOf(mutant: number): Promise<Fate> {
    this.mutant = mutant;
    const runs = this.runs.filter(({ differing }) => differing.has(mutant));
    for (const { trial, steps } of runs.toSorted((a, b) => this.price(a) - this.price(b))) {
      this.steps = 0;
      this.mostSteps = 30 * steps + 1_000_000;
      const { verdict, check = verdict } = await trial.run();
      if (this.steps > this.mostSteps) return { is: 'endless' };
      if (verdict === 'pass') continue;
      this.catches.set(trial.test, (this.catches.get(trial.test) ?? 0) + 1);
      return { is: 'caught', by: trial, check };
    }
    return { is: runs.length === 0 ? 'idle' : 'unnoticed' };
  }

  /**
   * Returns a trial's sort key. Short runs, low seeds and tests that caught other mutants go first.
   */
  private price({ trial, events }: RightRun): number {
    return ((events + 500) * trial.seed) / (1 + (this.catches.get(trial.test) ?? 0));
  }

  private step(): void {
    if (++this.steps > this.mostSteps) throw new Error('the mutant does not come to an end');
  }
}
