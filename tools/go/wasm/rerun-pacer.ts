/** A worker counts as stuck after it has processed the same input or key this many times. */
const MAX_RUNS = 30;

/** The virtual time that each task of a stuck worker takes, in ms. */
const STUCK_TASK_MS = 1000;

/**
 * Slows down a worker of lab 1 that runs the same tasks forever, for example because it reports
 * every task as failed. Tasks take almost no virtual time, so such a worker would run thousands of
 * them, and use minutes of CPU time, before the test reaches its time limit.
 */
export class RerunPacer {
  private readonly runs = new Map<string, number>();
  private maxReduceRuns = 0;

  /**
   * Records a call of the map or reduce function, and returns how many ms it should take.
   * @param key the name of the input file, or the key that is reduced
   */
  delayMs(phase: string, key: string): number {
    const runs = (this.runs.get(`${phase} ${key}`) ?? 0) + 1;
    this.runs.set(`${phase} ${key}`, runs);
    if (runs <= MAX_RUNS) return 0;
    if (phase !== 'reduce') return STUCK_TASK_MS;
    // A reduce task calls reduce once per key, but should be delayed only once per execution. So
    // delay only the first key that has been reduced more often than any key before.
    if (runs <= this.maxReduceRuns) return 0;
    this.maxReduceRuns = runs;
    return STUCK_TASK_MS;
  }
}
