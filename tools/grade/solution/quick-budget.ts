/** Divides the time of a quick grade among Faultlab's additional scenarios. */
import { availableParallelism } from 'node:os';

/** The time for the additional scenarios of all labs together, in ms. */
const TOTAL_MS = 60_000;

/** The time that a lab gets even if its share of the remaining time is smaller, in ms. */
const MIN_LAB_MS = 5000;

/** The fields of a scenario that {@link QuickBudget} needs. */
interface BudgetedTest {
  readonly lab?: number | undefined;
}

/**
 * Returns a clock that reads the process's CPU time in ms, divided by the number of cores in use.
 * On an idle machine, this clock follows real time. On a busy machine it runs slower, so the grade
 * takes longer but still runs the same number of scenarios.
 */
function cpuClock(workers: number): () => number {
  const cores = Math.min(workers, availableParallelism());
  return () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000 / cores;
  };
}

/**
 * Gives each lab a share of the remaining time in proportion to its number of scenarios, and each
 * scenario an equal share of what is left for its lab. A run is never cut short, so the total can
 * be exceeded by about one run per lab.
 */
export class QuickBudget {
  private readonly unstarted: Set<BudgetedTest>;
  private readonly workers: number;
  private readonly clock: () => number;
  private readonly labDeadlinesMs = new Map<number | undefined, number>();
  private deadlineMs: number | undefined;

  /**
   * @param tests all additional scenarios of the grade
   * @param workers the number of scenarios that run at a time
   * @param clock returns the current time in ms
   */
  constructor(
    tests: readonly BudgetedTest[],
    workers: number,
    clock: () => number = cpuClock(workers),
  ) {
    this.unstarted = new Set(tests);
    this.workers = workers;
    this.clock = clock;
  }

  /** Marks a scenario as skipped, so that the remaining scenarios share its time. */
  skip(test: BudgetedTest): void {
    this.unstarted.delete(test);
  }

  /** Starts a scenario. The returned function says whether the scenario still has time left. */
  start(test: BudgetedTest): () => boolean {
    const nowMs = this.clock();
    const inLab = [...this.unstarted].filter(({ lab }) => lab === test.lab).length;
    this.deadlineMs ??= nowMs + TOTAL_MS;
    if (!this.labDeadlinesMs.has(test.lab)) {
      const shareMs = ((this.deadlineMs - nowMs) * inLab) / this.unstarted.size;
      this.labDeadlinesMs.set(test.lab, nowMs + Math.max(MIN_LAB_MS, shareMs));
    }
    this.unstarted.delete(test);
    const leftMs = this.labDeadlinesMs.get(test.lab)! - nowMs;
    const untilMs = nowMs + leftMs / Math.ceil(inLab / this.workers);
    return () => this.clock() < untilMs;
  }
}
