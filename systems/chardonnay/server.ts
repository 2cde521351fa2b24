/**
 * A replica of a range. The replica that holds the lease is the range's leader. It keeps the locks
 * and the cache in memory, and logs the transactions that it prepares.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { LeaderLease, type LoggedLease } from '../parts/leader-lease.ts';
import { LockTable } from '../parts/locks.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { serveWithCheckQuorum, type ServiceReplica } from '../parts/service.ts';
import type { DecideRequest, Decision, RangeReplica, RangeServerConfig } from './contract.ts';
import type { LockReply, LockRequest, PrepareRequest, SnapshotRequest } from './messages.ts';
import { Range, type RangeRecord } from './range.ts';
import type { ChardonnayRules } from './rules.ts';

/** A leader that has read no epoch for this many periods may be deaf, and so may step down. */
const EPOCH_TRUST_PERIODS = 5;

export class RangeServer implements RangeReplica {
  private readonly env: Env;
  private readonly config: RangeServerConfig;
  private readonly rules: ChardonnayRules;
  private readonly range: Range;
  private readonly service: ServiceReplica;
  private readonly lease: LeaderLease;
  protected isLeader = false;
  private locks = new LockTable();
  /**
   * The transactions that have requested locks at this replica, by transaction ID. The value is the
   * transaction's epoch once it has prepared, and undefined before that.
   */
  private readonly epochs = new Map<string, number | undefined>();
  /**
   * The transactions whose locks this replica has released. A delayed lock request from one of them
   * is rejected, so that it cannot acquire a lock again.
   */
  private readonly ended = new Set<string>();
  private readonly cachedKeys = new Set<string>();
  /** One callback per waiting snapshot read. Each checks again whether its read can proceed. */
  private waitingSnapshots: (() => void)[] = [];
  /** The remaining periods of `repeatMs` for which the last epoch shows a valid lease. */
  private validPeriods = 0;

  constructor(env: Env, config: RangeServerConfig, rules: ChardonnayRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    const onChange = (isRestored?: boolean): void => this.onChange(isRestored);
    this.lease = new LeaderLease(env, { logged: () => this.loggedLease(), onResign: onChange });
    this.range = new Range(config, rules);
    this.range.onChange = onChange;
    this.service = serveWithCheckQuorum(env, config.replicas, this.range, {
      keepsLead: () => this.validPeriods > 0,
    });
    this.onChange();
    // A replica without the lease replies with undefined, which makes the client try the next
    // replica.
    env.serve({
      lock: (request: LockRequest) => (this.isLeader ? this.onLock(request) : undefined),
      prepare: (request: PrepareRequest) => (this.isLeader ? this.onPrepare(request) : undefined),
      snapshot: (request: SnapshotRequest) =>
        this.isLeader ? this.onSnapshot(request) : undefined,
    });
    env.receive({
      decision: ({ tx, decision }: DecideRequest) => this.onDecision(tx, decision),
      release: ({ tx }: { readonly tx: string }) => this.releaseUnlessPrepared(tx),
    });
    this.maintainLease();
  }

  loggedLease(): LoggedLease {
    return this.range.state.lease;
  }

  isRaftLeader(): boolean {
    return this.service.isLeader();
  }

  lockedKeys(): string[] {
    return this.isLeader ? this.locks.keys : [];
  }

  // --- The leader lease, which is measured in epochs --------------------------------------------

  /**
   * Periodically requests the lease if this replica is the Raft leader, or renews it if half of the
   * lease period has passed.
   */
  private maintainLease(): void {
    const { env, lease, rules, service } = this;
    const { repeatMs, leaseEpochs, epochs } = this.config;
    env.setTimer(repeatMs, () => this.maintainLease());
    this.validPeriods--;
    if (!service.isLeader()) return;
    const onEpoch = (epoch: number): void => {
      this.validPeriods = lease.needsRenewal(epoch) ? 0 : EPOCH_TRUST_PERIODS;
      const [holder, until] = [lease.name, epoch + leaseEpochs];
      if (!lease.needsRenewal(epoch + Math.floor(leaseEpochs / 2) + 1)) return;
      if (!rules.acceptsLease(this.loggedLease(), holder, epoch)) return;
      service.submit({ op: 'lease', holder, epoch, until }, () => {});
    };
    let isOver = false;
    env.setTimer(repeatMs, () => void (isOver = true));
    retryUntilReply(env, epochs, 'ask', { op: 'read' }, onEpoch, {
      repeatMs,
      isOver: () => isOver,
      // An old epoch is safe, because it only makes the lease shorter.
      acceptsLateReply: true,
    });
  }

  /** Returns true if this replica holds the lease, according to the records it has applied. */
  protected holdsLease(): boolean {
    return this.lease.isHeld();
  }

  /** Updates this replica's role after the replicated state has changed or it gave up its lease. */
  private onChange(isRestored?: boolean): void {
    this.lease.update(isRestored);
    const holdsLease = this.holdsLease();
    if (holdsLease && !this.isLeader) this.takeOver();
    this.isLeader = holdsLease;
    this.wakeSnapshots();
    this.env.show({ role: holdsLease ? 'leader' : 'replica' });
  }

  /**
   * Rebuilds the lock table when this replica gets the lease. Only the locks of prepared
   * transactions are restored, and all other locks are lost.
   */
  private takeOver(): void {
    this.locks = new LockTable();
    this.epochs.clear();
    for (const { tx, epoch, locks } of this.range.state.prepared) {
      this.epochs.set(tx, epoch);
      for (const [key, mode] of locks) this.locks.claim(tx, key, mode, () => {});
      this.resolveAfterTimeout(tx);
    }
  }

  /**
   * Appends a record to the range's log. `done` receives false if the record was ignored because
   * this replica had lost the lease.
   */
  protected append(record: RangeRecord, done: (isAccepted: boolean) => void): void {
    this.lease.submit(this.service, record, (result) => done(result === true));
  }

  // --- Locks and the cache ----------------------------------------------------------------------

  private onLock({ tx, key, mode }: LockRequest): LaterReply<LockReply> | LockReply {
    if (this.ended.has(tx)) return 'LOST';
    const [reply, holder] = [new LaterReply<LockReply>(), this.lease.name];
    if (!this.epochs.has(tx)) this.epochs.set(tx, undefined);
    this.locks.claim(tx, key, mode, () => {
      // Start the lock timeout when the lock is granted, not when it is requested. Otherwise
      // transactions in a long queue would time out and queue again, and the queue would never
      // drain.
      this.env.setTimer(this.config.giveUpMs, () => this.releaseUnlessPrepared(tx));
      this.load(key, () => reply.answer({ holder, value: this.range.read(key) }));
    });
    return reply;
  }

  /** Calls `done` once the key is in the cache. */
  private load(key: string, done: () => void): void {
    if (this.cachedKeys.has(key)) return done();
    this.env.setTimer(this.config.diskMs, () => {
      this.cachedKeys.add(key);
      done();
    });
  }

  private isPrepared(tx: string): boolean {
    return this.epochs.get(tx) !== undefined;
  }

  private releaseUnlessPrepared(tx: string): void {
    if (!this.isPrepared(tx)) this.release(tx);
  }

  private release(tx: string): void {
    this.ended.add(tx);
    this.epochs.delete(tx);
    this.locks.release(tx);
    this.wakeSnapshots();
  }

  // --- Two-phase commit -------------------------------------------------------------------------

  /** Votes on a transaction. The reply is true once its prepare record is in the log. */
  private onPrepare({ holder, prepared }: PrepareRequest): LaterReply<boolean> | boolean {
    const { env, lease } = this;
    const { tx, epoch, locks } = prepared;
    if (this.range.state.prepared.some((other) => other.tx === tx)) return true;
    const reply = new LaterReply<boolean>();
    // This is a retransmission, and the prepare record is still being replicated. Do not reply,
    // because the vote will be sent in reply to the original request.
    if (this.isPrepared(tx)) return reply;
    const hasLocks = locks.every(([key, mode]) => this.locks.holds(tx, key, mode));
    if (!this.rules.mayPrepare(hasLocks && holder === lease.name)) return false;
    this.epochs.set(tx, epoch);
    this.wakeSnapshots();
    this.append({ op: 'prepare', holder: lease.name, prepared }, (isAccepted) => {
      env.point('range:prepared');
      if (isAccepted) env.show({ transaction: tx, state: 'PREPARED' });
      reply.answer(isAccepted);
      this.resolveAfterTimeout(tx);
    });
    return reply;
  }

  /**
   * Proposes an abort to the transaction store if no decision about `tx` arrives within `giveUpMs`,
   * because the client may have crashed.
   */
  private resolveAfterTimeout(tx: string): void {
    const { giveUpMs, repeatMs, stores } = this.config;
    this.env.setTimer(giveUpMs, () => {
      const options = { repeatMs, isOver: () => !this.epochs.has(tx) || !this.isLeader };
      const onReply = (decision: Decision): void => this.onDecision(tx, decision);
      retryUntilReply(this.env, stores, 'ask', { tx, decision: 'ABORTED' }, onReply, options);
    });
  }

  private onDecision(tx: string, decision: Decision): void {
    if (!this.isLeader || !this.isPrepared(tx)) return;
    this.append({ op: 'decision', holder: this.lease.name, tx, decision }, () => {
      this.release(tx);
      this.env.show({ transaction: tx, state: decision });
    });
  }

  // --- Snapshot reads ---------------------------------------------------------------------------

  /**
   * Reads keys as of the end of a past epoch, after waiting for the transactions that currently
   * hold write locks on them. Transactions that lock the keys later need not be waited for: they
   * read the epoch after locking, so they belong to a later epoch.
   */
  private onSnapshot({ epoch, keys }: SnapshotRequest): LaterReply<number[]> {
    const { env, range, rules, epochs } = this;
    const reply = new LaterReply<number[]>();
    const loadAndReply = (): void => {
      let missing = keys.length;
      const onLoaded = (): void => {
        if (--missing === 0) reply.answer(keys.map((key) => range.read(key, epoch)));
      };
      for (const key of keys) this.load(key, onLoaded);
    };
    // Serve only epochs that this replica's lease covers. In a later epoch, another leader may have
    // committed writes that this replica does not know about.
    const isCoveredByLease = (): boolean => epoch <= range.state.lease.until;
    this.waitUntil(isCoveredByLease, () => {
      const writers = keys.flatMap((key) => this.locks.writers(key));
      const isPending = (tx: string): boolean =>
        epochs.has(tx) && rules.waitsFor(epochs.get(tx), epoch);
      const isSettled = (): boolean => !writers.some(isPending);
      env.show({ readers: isSettled() ? 'free' : 'waiting' });
      this.waitUntil(isSettled, loadAndReply);
    });
    return reply;
  }

  /** Calls `done` once `condition` holds. If the lease is lost first, `done` is never called. */
  private waitUntil(condition: () => boolean, done: () => void): void {
    if (condition()) done();
    else this.waitingSnapshots.push(() => this.waitUntil(condition, done));
  }

  private wakeSnapshots(): void {
    const waiting = this.waitingSnapshots;
    this.waitingSnapshots = [];
    if (this.isLeader) for (const retry of waiting) retry();
  }
}
