/** Divides the time of a quick grade among Faultlab's additional scenarios. */
import { availableCores } from '../../../harness/workers/node-cores.ts';

/** The time for the additional scenarios of all labs together, in ms. */
const TOTAL_MS = 60_000;

/** The time that a lab gets even if its share of the remaining time is smaller, in ms. */
const MIN_LAB_MS = 5000;

/** The part of a scenario that the budget reads. */
interface BudgetedTest {
  readonly lab?: number | undefined;
}

/**
 * Returns a clock that counts the process's CPU time per busy core, in ms. It follows real time on
 * an idle machine. On a busy machine it is slower, so that a grade runs no fewer scenarios there.
 */
function cpuClock(workers: number): () => number {
  const cores = Math.min(workers, availableCores());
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

  /** Gives the time of a scenario that will not run to the remaining ones. */
  skip(test: BudgetedTest): void {
    this.unstarted.delete(test);
  }

  /** Starts a scenario. Returns a function that returns true until its share of time is used up. */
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
