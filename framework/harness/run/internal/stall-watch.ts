/**
 * Ends a run whose script waits for an operation that will not return. A client that retries
 * forever would otherwise use minutes of CPU time before the run reaches its limit of virtual time.
 */
import type { World } from '../../../../sim/index.ts';
import type { History, HistoryLine } from '../../../definitions/define/history.ts';

/** The interval at which a run is examined, in ms. */
export const STALL_POLL_MS = 5000;

/** The time for which an operation must have been pending, in ms. */
const PENDING_MS = 30_000;

/** The time for which the script must have done nothing, and no operation have returned, in ms. */
const QUIET_MS = 10_000;

/**
 * The replies that the operation's client must have received in that time. A client that gets fewer
 * may be waiting for long timeouts, and its run is cheap.
 */
const MIN_REPLIES = 100;

/** A script that sleeps for less than this many ms at a time only polls, and so is waiting too. */
const POLLING_MS = 100;

/** An operation that has not returned, although its client keeps getting replies. */
export interface Stall {
  readonly line: HistoryLine;
  readonly replies: number;
  /** The time over which the replies were counted, in ms. */
  readonly quietMs: number;
}

export class StallWatch {
  stall: Stall | undefined = undefined;
  private readonly world: World;
  private readonly history: History;
  /** The number of the script's waits that have their own deadline. */
  private deadlines = 0;
  /** The time until which the script is known to be active, in ms. */
  private activeUntilMs = 0;
  /** The replies to each node since the run became quiet. Undefined while it is not. */
  private quiet:
    | { readonly sinceMs: number; readonly replies: Map<string, number>; stop(): void }
    | undefined = undefined;

  constructor(world: World, history: History) {
    this.world = world;
    this.history = history;
  }

  /** Notes that the script will act in `ms`, for example to end an outage. */
  actsIn(ms: number): void {
    if (ms < POLLING_MS) return;
    this.activeUntilMs = Math.max(this.activeUntilMs, this.world.now() + ms);
  }

  /** Leaves the verdict to a deadline of the script, until the returned function is called. */
  suspend(): () => void {
    let isSuspended = true;
    this.deadlines++;
    return () => {
      if (!isSuspended) return;
      isSuspended = false;
      this.deadlines--;
      this.activeUntilMs = Math.max(this.activeUntilMs, this.world.now());
    };
  }

  /** Returns true if the run has stalled. Call it every {@link STALL_POLL_MS}. */
  poll(): boolean {
    const nowMs = this.world.now();
    const activeMs = this.lastActivityMs();
    if (this.quiet !== undefined && activeMs >= this.quiet.sinceMs) {
      this.quiet.stop();
      this.quiet = undefined;
    }
    if (activeMs >= nowMs) return false;
    const { sinceMs, replies } = (this.quiet ??= this.countReplies());
    if (nowMs - sinceMs < QUIET_MS) return false;
    // An earlier operation of a client is also pending if the client has given it up.
    const latest = new Map(this.history.lines.map((line) => [line.client, line]));
    const line = [...latest.values()].find(
      ({ client, status, invokedUs }) =>
        status === 'pending' &&
        nowMs - invokedUs / 1000 >= PENDING_MS &&
        (replies.get(client) ?? 0) >= MIN_REPLIES,
    );
    this.stall = line && { line, replies: replies.get(line.client)!, quietMs: nowMs - sinceMs };
    return line !== undefined;
  }

  private lastActivityMs(): number {
    if (this.deadlines > 0) return Infinity;
    const times = [
      ...this.world.faultsStarted.map(({ atMs, untilMs = atMs }) => untilMs),
      ...this.history.lines.map(({ invokedUs, completedUs = invokedUs }) => completedUs / 1000),
    ];
    return times.reduce((a, b) => Math.max(a, b), this.activeUntilMs);
  }

  private countReplies(): NonNullable<StallWatch['quiet']> {
    const replies = new Map<string, number>();
    const stop = this.world.network.tap(({ to, type }) => {
      if (type.endsWith('.reply')) replies.set(to, (replies.get(to) ?? 0) + 1);
    }, false);
    return { sinceMs: this.world.now(), replies, stop };
  }
}
