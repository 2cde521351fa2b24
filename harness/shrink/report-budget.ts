/** Decides how long a report may shrink its failure, and whether the result was worth it. */
import type { PlanSize } from './plan-size.ts';
import { RUN_COST } from './trial-run.ts';

/** The events that all trials together may cost. */
export const REPORT_EVENTS = 100_000;

/** Shrinking ends if trials that cost this many events have gained little. */
const FRUITLESS_EVENTS = 35_000;

/** Events may be slow, so the CPU time is limited too. Half of it may pass without a gain. */
export interface CpuLimit {
  /** Returns the CPU time that has been used so far, in ms. */
  readonly usedMs: () => number;
  /** Default: 5000. */
  readonly maxMs?: number | undefined;
}

/** A count must fall to this share for a trial to be a gain, and for a run to count as shrunk. */
const GAIN = 0.9;
const MUCH_SMALLER = 2 / 3;

export class ReportBudget {
  private readonly usedMs: () => number;
  private readonly maxMs: number;
  private readonly startMs: number;
  private gain: { readonly size: PlanSize; readonly atMs: number };
  private eventsSinceGain = 0;

  /** @param size the size of the original run */
  constructor(size: PlanSize, { usedMs, maxMs = 5000 }: CpuLimit) {
    this.usedMs = usedMs;
    this.maxMs = maxMs;
    this.startMs = usedMs();
    this.gain = { size, atMs: this.startMs };
  }

  /** Call this after each run. */
  spend(events: number): void {
    this.eventsSinceGain += RUN_COST + events;
  }

  /** Call this with the size of the smallest failing run so far. */
  observe(size: PlanSize): void {
    if (!isSmaller(this.gain.size, size, GAIN)) return;
    this.gain = { size, atMs: this.usedMs() };
    this.eventsSinceGain = 0;
  }

  isExhausted(): boolean {
    const endMs = Math.min(this.startMs + this.maxMs, this.gain.atMs + this.maxMs / 2);
    return this.eventsSinceGain >= FRUITLESS_EVENTS || this.usedMs() >= endMs;
  }
}

/** Returns true if the events or the plan's faults have fallen to a share of what they were. */
export function isSmaller(
  before: PlanSize,
  after: PlanSize,
  share: number = MUCH_SMALLER,
): boolean {
  const [faults, earlier] = [faultsOf(after), faultsOf(before)];
  return after.events <= share * before.events || (earlier > 0 && faults <= share * earlier);
}

export function faultsOf({ faults, overrides }: PlanSize): number {
  return faults + overrides;
}
