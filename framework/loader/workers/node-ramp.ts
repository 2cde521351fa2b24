/** Adds workers to a job while the measured time that remains justifies them. */

const CHECK_MS = 400;

/** The work that each worker must have left, because a new one first has to compile its code. */
const MIN_MS_PER_WORKER = 1500;

/** The progress of a job, in any unit of work. */
export interface PoolProgress {
  readonly done: number;
  /** The work that no worker has started. */
  readonly waiting: number;
  /** The time after which no more work starts. Default: no limit. */
  readonly maxMs?: number | undefined;
}

export interface Ramp<Worker> {
  /** A promise resolves when its worker is needed, which may be never. */
  readonly workers: readonly (Worker | Promise<Worker>)[];
  /** Ends the measurements. The caller must call it when the job is over. */
  stop(): void;
}

/** @param initial the number of workers that start at once */
export function rampUp<Worker>(
  all: readonly Worker[],
  initial: number,
  measure: () => PoolProgress,
): Ramp<Worker> {
  const starts: (() => void)[] = [];
  const workers = all.map((worker, i) =>
    i < initial ? worker : new Promise<Worker>((resolve) => starts.push(() => resolve(worker))),
  );
  // Only the latest progress counts, because the first runs of a worker are much slower.
  let last = { done: 0, atMs: performance.now() };
  const timer = setInterval(() => {
    const { done, waiting, maxMs = Infinity } = measure();
    const atMs = performance.now();
    if (waiting <= 0) last = { done, atMs };
    const active = all.length - starts.length;
    const leftMs = (waiting * (atMs - last.atMs)) / Math.max(active, done - last.done);
    const wanted = Math.floor((active * Math.min(leftMs, maxMs)) / MIN_MS_PER_WORKER);
    // At most double the workers, because an early estimate is too high.
    for (const start of starts.splice(0, Math.min(active, wanted - active))) start();
    if (done > last.done) last = { done, atMs };
  }, CHECK_MS).unref();
  return { workers, stop: () => clearInterval(timer) };
}
