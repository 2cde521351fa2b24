/**
 * Corrects the rounding errors in a program's readings of one clock, so that no sleep measures
 * shorter than was asked. In floating point, 4.1 - 0.1 is less than 4, and timers round to µs.
 */
export class Readings {
  lastMs: number = -Infinity;
  private minMs = -Infinity;
  private readonly maxErrorMs: number;

  /** @param maxErrorMs the largest correction. A clock that is further behind was set back. */
  constructor(maxErrorMs: number) {
    this.maxErrorMs = maxErrorMs;
  }

  /** @param isPeek true if the reading must have no effect, such as one for the trace */
  correct(clockMs: number, isPeek: boolean): number {
    const minMs = this.minMs - clockMs > this.maxErrorMs ? -Infinity : this.minMs;
    const ms = Math.max(clockMs, minMs);
    if (isPeek) return ms;
    this.minMs = minMs;
    this.lastMs = ms;
    return ms;
  }

  /** Makes later readings exceed `sinceMs` by at least `ms`, in a sum and in a difference. */
  advance(sinceMs: number, ms: number): void {
    let endMs = sinceMs + ms;
    if (endMs - sinceMs < ms) endMs += Math.abs(endMs) * Number.EPSILON;
    if (endMs > this.minMs) this.minMs = endMs;
  }
}
