import { isDeepStrictEqual } from 'node:util';
import type { SimEvent } from '../../../sim/kernel/event.ts';
import type { SimulatedProcess } from '../runtime/simulated-process.ts';

/** The schedule of keep-alive probes. */
export interface Probing {
  /** The idle time before the first probe. */
  readonly idleMs: number;
  readonly intervalMs: number;
  /** The number of unanswered probes after which the connection fails. */
  readonly count: number;
}

/** The idle time is the default of Linux, and the other values are those of Node.js. */
export const DEFAULT_PROBING: Probing = { idleMs: 7_200_000, intervalMs: 1000, count: 10 };

/**
 * Returns the schedule for the arguments of `setKeepAlive`. Node.js passes whole seconds to the
 * kernel. If a value is less than one, the result is undefined, and the earlier schedule stays.
 */
export function probingOf(
  delayMs: number = 0,
  intervalMs: number = DEFAULT_PROBING.intervalMs,
  count: number = DEFAULT_PROBING.count,
): Probing | undefined {
  const whole = (ms: number): number => ms - (ms % 1000);
  const probing = { idleMs: whole(delayMs), intervalMs: whole(intervalMs), count };
  return Object.values(probing).every((value) => value >= 1) ? probing : undefined;
}

/** The connection that a {@link KeepAlive} watches. */
interface Watched {
  /** Returns the time at which the last segment has arrived. */
  heardMs(): number;
  /** Returns true if the connection is idle, and its other end is gone or cannot be reached. */
  isSilent(): boolean;
  probe(): void;
  giveUp(): void;
}

/**
 * TCP keep-alive. Probes that the other end would acknowledge are not simulated, so a healthy
 * connection costs no events, and a paused process does not look like a dead machine.
 */
export class KeepAlive {
  private readonly owner: SimulatedProcess;
  private readonly watched: Watched;
  private probing: Probing | undefined = undefined;
  private timer: SimEvent | undefined = undefined;

  constructor(owner: SimulatedProcess, watched: Watched) {
    this.owner = owner;
    this.watched = watched;
  }

  /** Undefined turns keep-alive off. */
  set(probing: Probing | undefined): void {
    if (isDeepStrictEqual(probing, this.probing)) return;
    this.probing = probing;
    this.owner.world.network.ruleListeners[probing === undefined ? 'delete' : 'add'](this.review);
    this.restart();
  }

  /** Starts the idle time again, because a segment has arrived. */
  restart(): void {
    this.cancel();
    this.review();
  }

  /** Starts or stops probing. Call this, in any event, when `isSilent` may have changed. */
  readonly review = (): void => {
    const { probing, watched, owner } = this;
    if (probing === undefined || !watched.isSilent()) return this.cancel();
    const { idleMs } = probing;
    // Until now, a probe would have been acknowledged after each idle time.
    const sinceMs = Math.max(0, owner.monotonicMs - watched.heardMs()) % idleMs;
    if (this.timer === undefined) this.probeAfter(idleMs - sinceMs, 0);
  };

  private probeAfter(ms: number, unanswered: number): void {
    const { watched } = this;
    const { intervalMs, count } = this.probing!;
    const { incarnation: life, loop, world } = this.owner;
    const at = world.kernel.stepNow + life.clock.rate().toTrueUs(Math.ceil(1000 * ms));
    this.timer = world.kernel.schedule('timer', life, at, () => {
      this.timer = undefined;
      if (!watched.isSilent()) return;
      if (unanswered >= count) return loop.run(() => watched.giveUp());
      this.probeAfter(intervalMs, unanswered + 1);
      loop.run(() => watched.probe());
    });
  }

  private cancel(): void {
    if (this.timer !== undefined) this.owner.world.kernel.cancel(this.timer);
    this.timer = undefined;
  }
}
