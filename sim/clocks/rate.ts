/** Maximum drift. A clock runs at 0.5 to 1.5 times the true rate, so it never stops. */
export const MAX_DRIFT_PPM = 500_000;

/**
 * Converts durations between true time and a clock that drifts by `driftPpm` parts per million
 * (negative means slow). Durations are integer µs. Products can exceed 2^53, but they are then
 * rounded identically on every platform.
 */
export class Rate {
  private readonly driftPpm: number;

  constructor(driftPpm: number) {
    this.driftPpm = driftPpm;
  }

  /** Returns how much this clock advances during `trueUs` of true time. */
  toOwnUs(trueUs: number): number {
    return trueUs + Math.floor((trueUs * this.driftPpm) / 1_000_000);
  }

  /** Returns the true time that it takes this clock to advance by `ownUs`. */
  toTrueUs(ownUs: number): number {
    if (this.driftPpm === 0) return ownUs;
    return Math.ceil((ownUs * 1_000_000) / (1_000_000 + this.driftPpm));
  }
}
