/** Receives the times, in µs, at which a piece of work was requested, starts and ends. */
export type Served = (askedUs: number, fromUs: number, untilUs: number) => void;

/**
 * A first-come, first-served queue with one or more identical servers. The completion time of a job
 * is known when it is queued, so the queue only stores one time per server and needs no list of
 * jobs and no events.
 */
export class ServiceQueue {
  /** For each server, the time at which it finishes its queued work, in µs. */
  private readonly freeUs: number[];

  private readonly served: Served | undefined;

  constructor(servers: number = 1, served?: Served) {
    this.served = served;
    this.freeUs = Array.from({ length: servers }, () => 0);
  }

  /** The earliest time at which a server is free, in µs. */
  get readyUs(): number {
    let first = this.freeUs[0] as number;
    for (const at of this.freeUs) if (at < first) first = at;
    return first;
  }

  /**
   * Queues a job that is ready at `fromUs` and takes `serviceUs`.
   * @param askedUs when the job was requested, for wait-time metrics
   * @returns the completion time, in µs
   */
  serve(fromUs: number, serviceUs: number, askedUs: number = fromUs): number {
    const server = this.pick(fromUs);
    const end = Math.max(this.freeUs[server] as number, fromUs) + serviceUs;
    this.freeUs[server] = end;
    if (this.served !== undefined) this.served(askedUs, end - serviceUs, end);
    return end;
  }

  /**
   * Picks the server for a job that is ready at `fromUs`. Among the servers that are free by then,
   * it picks the one that becomes free last. This leaves the other servers available for jobs that
   * are queued later but ready sooner. If all servers are busy, it picks the first to become free.
   */
  private pick(fromUs: number): number {
    const { freeUs } = this;
    let best = 0;
    for (let i = 1; i < freeUs.length; i++) {
      const [at, bestAt] = [freeUs[i] as number, freeUs[best] as number];
      if (at <= fromUs ? bestAt > fromUs || at > bestAt : at < bestAt) best = i;
    }
    return best;
  }
}

/** Returns the time to transfer `bytes` bytes, rounded up to integer µs. */
export function transferUs(bytes: number, bytesPerMs: number): number {
  return Math.ceil((bytes * 1000) / bytesPerMs);
}
