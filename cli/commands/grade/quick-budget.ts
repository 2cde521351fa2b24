/** Divides the real time of a quick grade among Faultlab's additional scenarios. */

/** The real time for the additional scenarios of all labs together, in ms. */
const TOTAL_MS = 60_000;

/** The real time that a lab gets even if the earlier labs have used up the total, in ms. */
const MIN_LAB_MS = 10_000;

/** A scenario as far as the budget is concerned. */
interface BudgetedTest {
  readonly lab?: number | undefined;
}

/**
 * Gives each lab an equal share of the time that is left when its first scenario starts, and each
 * scenario an equal share of what is left for its lab. A run is never cut short, so the budget can
 * be exceeded by one run per lab.
 */
export class QuickBudget {
  private readonly unstarted: Set<BudgetedTest>;
  private readonly workers: number;
  private readonly labDeadlinesMs = new Map<number | undefined, number>();
  private deadlineMs: number | undefined;

  /**
   * @param tests all additional scenarios of the grade
   * @param workers the number of scenarios that run at a time
   */
  constructor(tests: readonly BudgetedTest[], workers: number) {
    this.unstarted = new Set(tests);
    this.workers = workers;
  }

  /** Gives the time of a scenario that will not run to the remaining ones. */
  skip(test: BudgetedTest): void {
    this.unstarted.delete(test);
  }

  /**
   * Starts a scenario. Returns the time after which it should start no further seed, or undefined
   * if its lab has no time left.
   */
  start(test: BudgetedTest, nowMs: number): number | undefined {
    const { lab } = test;
    const remaining = [...this.unstarted];
    this.unstarted.delete(test);
    this.deadlineMs ??= nowMs + TOTAL_MS;
    if (!this.labDeadlinesMs.has(lab)) {
      const labs = new Set(remaining.map((one) => one.lab)).size;
      this.labDeadlinesMs.set(lab, nowMs + Math.max(MIN_LAB_MS, (this.deadlineMs - nowMs) / labs));
    }
    const leftMs = this.labDeadlinesMs.get(lab)! - nowMs;
    const rounds = Math.ceil(remaining.filter((one) => one.lab === lab).length / this.workers);
    return leftMs > 0 ? nowMs + leftMs / rounds : undefined;
  }
}
