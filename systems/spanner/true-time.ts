import type { Env, Interval } from '../../sim/index.ts';

/** The TrueTime API (§3). Times are integers, in µs. */
export class TrueTime {
  private readonly env: Env;

  constructor(env: Env) {
    this.env = env;
  }

  /** Returns `TT.now()`, an interval that contains the true time. */
  now(): Interval {
    const { earliest, latest } = this.env.interval();
    return { earliest: Math.floor(1000 * earliest), latest: Math.ceil(1000 * latest) };
  }

  /** Calls `done` as soon as `TT.after(us)` is true, which may be before this method returns. */
  wait(us: number, done: () => void): void {
    const leftUs = us + 1 - this.now().earliest;
    if (leftUs <= 0) done();
    else this.env.setTimer(leftUs / 1000, () => this.wait(us, done));
  }
}
