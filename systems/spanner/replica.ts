/**
 * A replica of a group (§2.1). It applies the log, serves snapshot reads, and may be the leader.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { LeaderLease } from '../parts/leader-lease.ts';
import { serveWithCheckQuorum, type ServiceReplica } from '../parts/service.ts';
import type {
  CommitRequest,
  ReadRequest,
  SnapshotRequest,
  SpannerReplica,
  SpannerReplicaConfig,
} from './contract.ts';
import type { Vote } from './coordinator.ts';
import type { ReplicaParts } from './leader-log.ts';
import { Leader } from './leader.ts';
import type { LeaseInterval } from './log-records.ts';
import type { SpannerRules } from './rules.ts';
import { Tablet } from './tablet.ts';
import { TrueTime } from './true-time.ts';

export class Replica implements SpannerReplica, ReplicaParts {
  readonly env: Env;
  readonly config: SpannerReplicaConfig;
  readonly rules: SpannerRules;
  readonly tt: TrueTime;
  readonly tablet: Tablet;
  readonly service: ServiceReplica;
  readonly lease: LeaderLease;
  private leader: Leader | undefined;
  /**
   * One retry function for each snapshot read that is waiting for the safe time to reach its
   * timestamp. A function returns true if it has served its read.
   */
  private waitingReads: (() => boolean)[] = [];
  /** The timestamps for which this replica keeps requesting a `tick` record. */
  private readonly requestedTicks = new Set<number>();
  private isRenewing = false;

  constructor(env: Env, config: SpannerReplicaConfig, rules: SpannerRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.tt = new TrueTime(env);
    this.tablet = new Tablet(config, rules);
    const logged = (): LeaseInterval => this.tablet.state.lease;
    this.lease = new LeaderLease(env, { logged, onResign: () => this.onChange() });
    const nodes = config.groups[config.group]!;
    this.service = serveWithCheckQuorum(env, nodes, this.tablet, {
      rules: config.raftRules,
      keepsLead: () => this.activeLeader() !== undefined,
    });
    this.tablet.onChange = (isRestored) => this.onChange(isRestored);
    env.serve({
      snapshot: (request: SnapshotRequest) => this.onSnapshot(request),
      tick: ({ ts }: SnapshotRequest) => this.activeLeader()?.log.advanceSafeTime(ts),
      read: (request: ReadRequest) => this.activeLeader()?.onRead(request),
      commit: (request: CommitRequest) => this.activeLeader()?.onCommit(request),
      vote: (vote: Vote) => this.activeLeader()?.coordinator.onVote(vote),
      abandon: ({ tid }: { tid: string }) => this.activeLeader()?.onAbandon(tid),
    });
    this.maintainLease();
  }

  leaseEnd(): number | undefined {
    return this.leader && this.tablet.state.lease.until;
  }

  lockedKeys(): string[] {
    return this.leader?.transactions.locks.keys ?? [];
  }

  // --- The leader lease (§4.1.1, Appendix A) ----------------------------------------------------

  /**
   * Returns this replica's `Leader` object if the replica holds a valid lease, and otherwise
   * undefined. An RPC handler that gets undefined sends an empty reply, which makes the sender
   * retry.
   */
  private activeLeader(): Leader | undefined {
    return this.leader?.log.hasLease() === true ? this.leader : undefined;
  }

  /**
   * Periodically requests the leader lease if this replica is the Raft leader, and renews the lease
   * shortly before it expires.
   */
  private maintainLease(): void {
    const { lease, service, tablet } = this;
    const { leaseMs, repeatMs } = this.config;
    const periodMs = Math.min(repeatMs, leaseMs / 10);
    const { earliest: from } = this.tt.now();
    const next: LeaseInterval = { holder: lease.name, from, until: from + 1000 * leaseMs };
    const isDue = lease.needsRenewal(from + 3 * 1000 * periodMs) && !this.isRenewing;
    if (isDue && service.isLeader() && this.rules.acceptsLease(tablet.state.lease, next)) {
      this.isRenewing = true;
      service.submit({ op: 'lease', lease: next }, () => (this.isRenewing = false));
    }
    this.env.setTimer(periodMs, () => this.maintainLease());
  }

  /**
   * Starts or stops leading, reports the safe time, and retries the waiting snapshot reads. Called
   * when the lease or the safe time may have changed.
   */
  private onChange(isRestored?: boolean): void {
    this.lease.update(isRestored);
    if (this.lease.isHeld()) this.leader ??= new Leader(this);
    else if (this.leader !== undefined) {
      this.leader.log.isClosed = true;
      this.leader = undefined;
    }
    const { safeTime } = this.tablet;
    this.env.show({ role: this.leader === undefined ? 'replica' : 'leader', safeTime });
    this.config.report({ type: 'safe', ts: safeTime });
    this.waitingReads = this.waitingReads.filter((tryToServe) => !tryToServe());
  }

  // --- Reads without locks (§4.1.3, §4.1.4) -----------------------------------------------------

  /** Serves a read once the versions up to its timestamp can no longer change. */
  protected onSnapshot({ ts, keys }: SnapshotRequest): LaterReply {
    const { env, config, tablet, rules, tt } = this;
    const reply = new LaterReply();
    const tryToServe = (): boolean => {
      if (tablet.safeTime < ts && this.leader?.log.tryPromise(ts) !== true) return false;
      const versions = keys.map((key) => tablet.read(key, ts));
      const newest = Math.max(...versions.map(([written]) => written));
      // Unlike in the paper, replicas apply a commit before its commit wait is over. To avoid
      // revealing the commit early, delay the reply until the newest version's timestamp has
      // passed.
      rules.commitWait(tt, newest, () => {
        env.show({ seen: newest });
        config.report({ type: 'returned', ts: newest });
        reply.answer(versions.map(([, value]) => value));
      });
      return true;
    };
    if (!tryToServe()) {
      this.waitingReads.push(tryToServe);
      if (!this.requestedTicks.has(ts)) this.requestTick(ts);
    }
    return reply;
  }

  /** Asks the leader to log a `tick` record, which advances an idle group's safe time to `ts`. */
  private requestTick(ts: number): void {
    if (this.tablet.state.last >= ts) return void this.requestedTicks.delete(ts);
    this.requestedTicks.add(ts);
    const { groups, group, repeatMs } = this.config;
    const leader = this.service.leader();
    for (const node of leader === undefined ? groups[group]! : [leader]) {
      this.env.request(node, 'tick', { ts }, () => {});
    }
    this.env.setTimer(repeatMs, () => this.requestTick(ts));
  }
}
