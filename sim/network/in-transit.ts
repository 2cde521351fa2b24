import type { SimEvent } from '../kernel/event.ts';
import type { Kernel } from '../kernel/kernel.ts';

/** Events that have run are forgotten each time that this many have been added. */
const PRUNE_EVERY = 4096;

/** Tracks the pending arrivals of messages, so that healing can cut their delays short. */
export class InTransit {
  private readonly kernel: Kernel;
  private arrivals: { readonly event: SimEvent; readonly atUs: number }[] = [];
  private added = 0;

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  add(event: SimEvent, atUs: number): void {
    this.arrivals.push({ event, atUs });
    if (++this.added % PRUNE_EVERY === 0) this.keepAfter(this.kernel.now);
  }

  /** Moves all arrivals that are due after `byUs` to that time, in the order they were due. */
  flush(byUs: number): void {
    this.keepAfter(byUs);
    const late = this.arrivals.splice(0).toSorted((a, b) => a.atUs - b.atUs);
    for (const { event } of late) this.kernel.reschedule(event, byUs);
  }

  private keepAfter(timeUs: number): void {
    this.arrivals = this.arrivals.filter(({ atUs }) => atUs > timeUs);
  }
}
