/** The number of recent measurements that an estimate uses. */
const SAMPLES = 4;

/** Estimates the time of a round trip to other servers. */
export class RoundTrip {
  private recentMs: readonly number[] = [];

  record(ms: number): void {
    this.recentMs = [ms, ...this.recentMs].slice(0, SAMPLES);
  }

  /** The shortest recent time, so that one delayed message has no effect. It is 0 at first. */
  get ms(): number {
    return this.recentMs.length === 0 ? 0 : Math.min(...this.recentMs);
  }
}
