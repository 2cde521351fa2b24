/** The class through which a leader appends to its group's log and assigns timestamps (§4.1.2). */
import type { Env } from '../../sim/index.ts';
import type { LeaderLease } from '../parts/leader-lease.ts';
import type { ServiceReplica } from '../parts/service.ts';
import type { SpannerReplicaConfig } from './contract.ts';
import type { LogRecord } from './log-records.ts';
import type { SpannerRules } from './rules.ts';
import type { Tablet } from './tablet.ts';
import type { TrueTime } from './true-time.ts';

/** The components of a replica that its `Leader` object needs. */
export interface ReplicaParts {
  readonly env: Env;
  readonly config: SpannerReplicaConfig;
  readonly rules: SpannerRules;
  readonly tt: TrueTime;
  readonly tablet: Tablet;
  readonly service: ServiceReplica;
  readonly lease: LeaderLease;
}

/** The time after which a leader without a valid lease tries again to assign a timestamp. */
const LEASE_POLL_MS = 10;

export class LeaderLog {
  /**
   * True once the replica has lost the leader lease. A closed log no longer calls the `done`
   * callbacks of its appends.
   */
  isClosed = false;
  private readonly replica: ReplicaParts;
  /** The number of records that have been submitted but not applied. */
  private inFlight = 0;
  /** The safe time that a follower has requested while records were in flight. */
  private deferredTick: number | undefined;
  /**
   * The highest timestamp that this leader has assigned to a log record, or at which it has served
   * a read with `tryPromise` (`s_max` in §4.1.1).
   */
  private sMax: number;

  constructor(replica: ReplicaParts) {
    this.replica = replica;
    // Leases are disjoint, so the start of this lease exceeds all timestamps of earlier leaders.
    this.sMax = replica.tablet.state.lease.from;
  }

  /**
   * Returns true if the lease certainly has not expired, and covers the timestamp `ts` (§4.1.1).
   * Call it immediately before acting, because the node may have paused since a request arrived.
   */
  hasLease(ts = 0): boolean {
    const { tt, tablet } = this.replica;
    return Math.max(ts, tt.now().latest) < tablet.state.lease.until;
  }

  /**
   * Appends a record with a new timestamp of at least `minTs`. The timestamp is chosen and the
   * record is submitted in one step, so that the timestamps in the log increase.
   */
  appendTimestamped(
    minTs: number,
    makeRecord: (ts: number) => LogRecord,
    done: (ts: number) => void = () => {},
  ): void {
    if (this.isClosed) return;
    const ts = Math.max(minTs, this.sMax + 1);
    if (!this.hasLease(ts)) {
      this.replica.env.setTimer(LEASE_POLL_MS, () =>
        this.appendTimestamped(minTs, makeRecord, done),
      );
      return;
    }
    this.raiseSMax('timestamp', ts);
    this.append(makeRecord(ts), () => done(ts));
  }

  /** Appends a record, and calls `done` once this replica has applied it. */
  append(record: LogRecord, done: () => void): void {
    const { lease, service } = this.replica;
    this.inFlight++;
    lease.submit(service, record, () => {
      this.inFlight--;
      if (this.isClosed) return;
      done();
      const { deferredTick } = this;
      this.deferredTick = undefined;
      if (deferredTick !== undefined) this.advanceSafeTime(deferredTick);
    });
  }

  /** Advances the safe time of the other replicas to `ts` once the group is idle (§4.2.4). */
  advanceSafeTime(ts: number): void {
    if (this.replica.tablet.state.last >= ts) return;
    // The records in flight may have lower timestamps than the requested one.
    if (this.inFlight > 0) this.deferredTick = Math.max(ts, this.deferredTick ?? 0);
    else this.appendTimestamped(ts, (assigned) => ({ op: 'tick', ts: assigned }));
  }

  /**
   * Tries to guarantee that every future write gets a timestamp greater than `ts`, so that the
   * leader can serve a read at `ts` without appending a log record (§4.2.2). Returns false if the
   * lease does not cover `ts`, a log record is in flight, or a transaction is prepared.
   */
  tryPromise(ts: number): boolean {
    const { prepared } = this.replica.tablet.state;
    if (!this.hasLease(ts) || this.inFlight > 0 || prepared.length > 0) return false;
    this.raiseSMax('promise', ts);
    return true;
  }

  private raiseSMax(type: 'timestamp' | 'promise', ts: number): void {
    const { env, config, tablet } = this.replica;
    this.sMax = Math.max(this.sMax, ts);
    env.show({ lastGiven: this.sMax });
    config.report({ type, ts, lease: tablet.state.lease });
  }
}
