/**
 * A lease that is granted through a replicated log. It lets one replica keep state in memory, such
 * as locks, and serve reads without consensus. Being the Raft leader is not enough for that,
 * because a deposed leader may not know it. Times can be in any unit that all replicas share, such
 * as TrueTime or epochs.
 */
import type { Env } from '../../sim/index.ts';
import type { ServiceReplica } from './service.ts';

/** The lease as it is stored in the replicated state machine. */
export interface LoggedLease {
  /** The holder's name; see {@link LeaderLease.name}. Empty before the first grant. */
  readonly holder: string;
  /** The time after which another replica may get the lease. */
  readonly until: number;
}

/**
 * Returns true if the log may grant the lease to `holder`. The current holder may always renew it,
 * and any other replica must wait until it has expired.
 * @param now a time that has certainly been reached
 */
export function mayGrantLease(current: LoggedLease, holder: string, now: number): boolean {
  return holder === current.holder || now > current.until;
}

/** Returns the node ID that is part of a lease holder's name. */
export function nodeOfHolder(holder: string): string {
  return holder.split('#')[0]!;
}

/** Connects a {@link LeaderLease} to its replica. */
export interface LeaseHost {
  /** Returns the lease in the replica's state machine. */
  logged(): LoggedLease;
  /** Called after the replica has given up the lease. It must discard its state as the holder. */
  onResign(): void;
}

/** One replica's claim to the lease of its group. */
export class LeaderLease {
  private readonly env: Env;
  private readonly host: LeaseHost;
  private resignations = 0;
  private currentName: string;

  constructor(env: Env, host: LeaseHost) {
    this.env = env;
    this.host = host;
    this.currentName = this.makeName();
  }

  /**
   * The name under which this replica requests the lease. It changes with every restart and
   * resignation, so a replica that has lost its memory must wait until its own old lease has
   * expired.
   */
  get name(): string {
    return this.currentName;
  }

  /**
   * Returns true if this replica holds the lease, according to the log entries that it has applied.
   */
  isHeld(): boolean {
    return this.host.logged().holder === this.currentName;
  }

  /** Returns true if this replica does not hold the lease, or if the lease ends before `time`. */
  needsRenewal(time: number): boolean {
    return !this.isHeld() || this.host.logged().until < time;
  }

  /**
   * Submits a record to the replicated log as the lease holder. If there is no result, the record
   * may or may not be in the log, so the holder's memory may no longer match it. The replica then
   * resigns instead of calling `done`, and the next holder rebuilds its state from the log.
   */
  submit(service: ServiceReplica, record: object, done: (result: unknown) => void): void {
    const name = this.currentName;
    service.submit(record, (result) => {
      if (result !== undefined) return done(result);
      if (name !== this.currentName) return;
      this.resignations++;
      this.currentName = this.makeName();
      this.host.onResign();
    });
  }

  private makeName(): string {
    return `${this.env.id}#${this.env.incarnation}.${this.resignations}`;
  }
}
