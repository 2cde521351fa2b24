/** Adds up the time for which faults can hold up a healthy cluster. */
import { sum } from '../../../common/sum.ts';

/** The time that one fault adds to the limit of a wait, in ms. */
export interface Grace {
  readonly untilMs: number;
  readonly duringMs: number;
  /** A delayed message is still in flight after its fault. */
  readonly afterMs: number;
}

/** A run asks for the sum at every check, so each fault that has ended is added only once. */
export class GraceTime {
  /** The number of faults that have been added. */
  count = 0;
  private fromMs = 0;
  private totalMs = 0;
  /** The faults that had not ended at `fromMs`. */
  private lasting: Grace[] = [];

  add(grace: Grace): void {
    this.count++;
    const isLasting = grace.untilMs > this.fromMs;
    if (isLasting) this.lasting.push(grace);
    this.totalMs += isLasting ? grace.duringMs : grace.afterMs;
  }

  /** Returns the sum for a period. No period may start earlier than the one before it. */
  totalFrom(fromMs: number): number {
    if (fromMs === this.fromMs) return this.totalMs;
    const ended = this.lasting.filter(({ untilMs }) => untilMs <= fromMs);
    this.lasting = this.lasting.filter(({ untilMs }) => untilMs > fromMs);
    this.totalMs += sum(ended, ({ duringMs, afterMs }) => afterMs - duringMs);
    this.fromMs = fromMs;
    return this.totalMs;
  }
}
