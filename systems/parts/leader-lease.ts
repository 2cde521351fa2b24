/**
 * A lease that is granted through a replicated log. The lease holder can keep state such as locks
 * in memory, and serve reads without consensus. A Raft leader cannot safely do so without a lease,
 * because it may have been deposed without knowing. Lease times can use any clock that all replicas
 * share, such as TrueTime or epoch numbers.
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
 * Returns true if the lease may be granted to `holder`. The current holder may always renew the
 * lease, and any other replica must wait until it has expired.
 * @param now a lower bound on the current time
 */
export function mayGrantLease(current: LoggedLease, holder: string, now: number): boolean {
  return holder === current.holder || now > current.until;
}

/** Returns the node ID that is part of a lease holder's name. */
export function nodeOfHolder(holder: string): string {
  return holder.split('#')[0]!;
}

/** The callbacks that a {@link LeaderLease} needs from the replica that uses it. */
export interface LeaseHost {
  /** Returns the lease in the replica's state machine. */
  logged(): LoggedLease;
  /**
   * Called after the replica has given up the lease. The replica must discard the in-memory state
   * that it kept as the lease holder.
   */
  onResign(): void;
}

/** Tracks whether one replica holds its group's lease. */
export class LeaderLease {
  private readonly env: Env;
  private readonly host: LeaseHost;
  private endedTenures = 0;
  private currentName: string;
  private wasHeld = false;

  constructor(env: Env, host: LeaseHost) {
    this.env = env;
    this.host = host;
    this.currentName = this.makeName();
  }

  /**
   * The name under which this replica requests the lease. The name changes whenever the replica
   * restarts, gives up the lease or loses it, because it then loses its in-memory state. Under the
   * new name, it cannot renew its old lease, and must wait for that lease to expire.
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

  /**
   * Takes a new name if this replica has lost the lease, so that a name identifies one
   * uninterrupted tenure. Call it after every change of the state machine.
   * @param isRestored true if the change was a snapshot, which can hide another replica's tenure
   */
  update(isRestored: boolean = false): void {
    if (this.wasHeld && (isRestored || !this.isHeld())) this.rename();
    this.wasHeld = this.isHeld();
  }

  /** Returns true if this replica does not hold the lease, or if the lease ends before `time`. */
  needsRenewal(time: number): boolean {
    return !this.isHeld() || this.host.logged().until < time;
  }

  /**
   * Submits a record to the replicated log as the lease holder, and calls `done` with the result.
   * If the submission fails, the record may still be committed, so the holder's in-memory state may
   * no longer match the log. The replica then gives up the lease instead of calling `done`, and the
   * next holder rebuilds the state from the log.
   */
  submit(service: ServiceReplica, record: object, done: (result: unknown) => void): void {
    const name = this.currentName;
    service.submit(record, (result) => {
      if (result !== undefined) return done(result);
      if (name !== this.currentName) return;
      this.rename();
      this.host.onResign();
    });
  }

  private rename(): void {
    this.endedTenures++;
    this.wasHeld = false;
    this.currentName = this.makeName();
  }

  private makeName(): string {
    return `${this.env.id}#${this.env.incarnation}.${this.endedTenures}`;
  }
}
