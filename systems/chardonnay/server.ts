/**
 * A replica of a range. Its leader has the locks and the cache in memory; what it has promised is
 * in the log.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { type LockMode, LockTable } from '../parts/locks.ts';
import { serveMachine, type ServiceReplica } from '../parts/service.ts';
import { type Prepared, Range, type RangeRules } from './range.ts';
import type { Decision } from './services.ts';

export interface LockRequest {
  readonly tx: string;
  readonly key: string;
  readonly mode: LockMode;
}
/** Who has granted it, since a new leader knows nothing of it, and what the key holds. */
export type LockReply = { readonly holder: string; readonly value: number } | 'LOST';
export interface PrepareRequest {
  readonly holder: string;
  readonly prepared: Prepared;
}
export interface SnapshotRequest {
  readonly epoch: number;
  readonly keys: readonly string[];
}
export interface DecisionMessage {
  readonly tx: string;
  readonly decision: Decision;
}

/** The decisions of Chardonnay. A known mistake is one of them replaced. */
export interface ChardonnayRules extends RangeRules {
  /** May a transaction prepare at a leader that has these locks of it, or has lost some? */
  mayPrepare(hasLocks: boolean): boolean;
  /** Must a snapshot wait for a transaction with a lock? Its epoch may not be known yet. */
  waitsFor(epoch: number | undefined, snapshot: number): boolean;
  /** In which order are locks taken? */
  order(keys: readonly string[]): string[];
  /** Is the epoch read before the locks are taken? */
  readsEpochFirst(): boolean;
  /** Which epoch must have begun before all of another one can be read? */
  settledBy(epoch: number): number;
}

export const chardonnayRules: ChardonnayRules = {
  acceptsLease: (before, holder, epoch) => holder === before.holder || epoch > before.until,
  acceptsRecord: (lease, holder) => holder === lease.holder,
  mayPrepare: (hasLocks) => hasLocks,
  waitsFor: (epoch, snapshot) => epoch === undefined || epoch <= snapshot,
  order: (keys) => keys.toSorted((a, b) => (a < b ? -1 : 1)),
  readsEpochFirst: () => false,
  settledBy: (epoch) => epoch + 1,
};

/** What all nodes know. */
export interface Layout {
  readonly epochs: readonly string[];
  readonly stores: readonly string[];
  /** By range, its nodes. */
  readonly ranges: Readonly<Record<string, readonly string[]>>;
  rangeOf(key: string): string;
  /** How many epochs a lease lasts. */
  readonly leaseEpochs: number;
  /** What is not in the cache takes so long to read. */
  readonly diskMs: number;
  /** What is not answered by then is asked again. */
  readonly repeatMs: number;
  /** Locks are dropped, and decisions asked for, after so many ms. */
  readonly giveUpMs: number;
}

export class RangeServer {
  readonly range: Range;
  private readonly env: Env;
  private readonly layout: Layout;
  private readonly rules: ChardonnayRules;
  private readonly service: ServiceReplica;
  /** A restart is a new holder: it has lost its locks. */
  private holder: string;
  private terms = 0;
  private isHolder = false;
  private locks = new LockTable();
  /** By transaction with a lock: its epoch, once it is known. */
  private readonly epochs = new Map<string, number | undefined>();
  /** Transactions whose late requests must not lock anything. */
  private readonly over = new Set<string>();
  private readonly cached = new Set<string>();
  private waiting: (() => void)[] = [];

  constructor(
    env: Env,
    nodes: readonly string[],
    firstValue: number,
    layout: Layout,
    rules: ChardonnayRules,
  ) {
    this.env = env;
    this.layout = layout;
    this.rules = rules;
    this.holder = `${env.id}#${env.incarnation}.0`;
    this.range = new Range(firstValue, rules);
    this.range.changed = () => this.follow();
    this.service = serveMachine(env, nodes, this.range);
    this.follow();
    const ifLeading =
      <Request>(answer: (request: Request) => LaterReply) =>
      (request: Request): LaterReply | undefined =>
        this.isHolder ? answer(request) : undefined;
    env.serve({
      lock: ifLeading((request: LockRequest) => this.lock(request)),
      prepare: ifLeading((request: PrepareRequest) => this.prepare(request)),
      snapshot: ifLeading((request: SnapshotRequest) => this.snapshot(request)),
    });
    env.receive({
      decision: ({ tx, decision }: DecisionMessage) => this.end(tx, decision),
      release: ({ tx }: { readonly tx: string }) => this.drop(tx),
    });
    this.watch();
  }

  // --- leases (step 7) --------------------------------------------------------------------------

  /** Whoever leads asks for the lease, and renews it before it is over. */
  private watch(): void {
    const { env, layout, rules, holder } = this;
    const { repeatMs, leaseEpochs, epochs } = layout;
    env.setTimer(repeatMs, () => this.watch());
    if (!this.service.isLeader()) return;
    const take = (epoch: number): void => {
      const { lease } = this.range.state;
      const isFresh = lease.holder === holder && epoch + leaseEpochs / 2 < lease.until;
      if (isFresh || !rules.acceptsLease(lease, holder, epoch)) return;
      const until = epoch + leaseEpochs;
      this.service.submit({ op: 'lease', holder, epoch, until }, () => {});
    };
    let isOver = false;
    env.setTimer(repeatMs, () => {
      isOver = true;
    });
    retryUntilReply(env, epochs, 'ask', { op: 'read' }, take, { repeatMs, isOver: () => isOver });
  }

  /** The log has grown. A new leader has the locks of what is prepared, and no others. */
  private follow(): void {
    const { env, range, holder } = this;
    const { lease, prepared } = range.state;
    const isHolder = lease.holder === holder;
    if (isHolder && !this.isHolder) {
      this.locks = new LockTable();
      this.epochs.clear();
      for (const { tx, epoch, locks } of prepared) {
        this.epochs.set(tx, epoch);
        for (const [key, mode] of locks) this.locks.claim(tx, key, mode, () => {});
        this.askLater(tx);
      }
    }
    this.isHolder = isHolder;
    this.wake();
    env.show({ role: isHolder ? 'leader' : 'replica' });
  }

  /** Without an answer only the log says what has become of a record, to whoever leads next. */
  private resign(): void {
    this.holder = `${this.env.id}#${this.env.incarnation}.${++this.terms}`;
    this.follow();
  }

  /** Does it lead the replicas? Then it asks for the lease, unless it believes to have it. */
  get isLeading(): boolean {
    return this.service.isLeader();
  }

  get lockedKeys(): string[] {
    return this.isHolder ? this.locks.keys : [];
  }

  // --- locks (step 2) ---------------------------------------------------------------------------

  private lock({ tx, key, mode }: LockRequest): LaterReply {
    const { env, layout, holder, range } = this;
    const reply = new LaterReply();
    if (this.over.has(tx)) reply.answer('LOST');
    if (this.over.has(tx)) return reply;
    if (!this.epochs.has(tx)) this.epochs.set(tx, undefined);
    this.locks.claim(tx, key, mode, () => {
      // Whoever still waits keeps nobody waiting: else a long queue would never get shorter.
      env.setTimer(layout.giveUpMs, () => this.drop(tx));
      this.load(key, () => reply.answer({ holder, value: range.read(key) }));
    });
    return reply;
  }

  private load(key: string, done: () => void): void {
    if (this.cached.has(key)) return done();
    this.env.setTimer(this.layout.diskMs, () => {
      this.cached.add(key);
      done();
    });
  }

  /** Give up the locks of a transaction that has not prepared here. */
  private drop(tx: string): void {
    if (this.epochs.get(tx) !== undefined) return;
    this.forget(tx);
  }

  private forget(tx: string): void {
    this.over.add(tx);
    this.epochs.delete(tx);
    this.locks.release(tx);
    this.wake();
  }

  // --- two-phase commit (steps 4 to 6) ----------------------------------------------------------

  private prepare({ holder, prepared }: PrepareRequest): LaterReply {
    const { env, rules, range, service } = this;
    const { tx, epoch, locks } = prepared;
    const reply = new LaterReply();
    const hasLocks =
      holder === this.holder && locks.every(([key, mode]) => this.locks.holds(tx, key, mode));
    if (range.state.prepared.some((one) => one.tx === tx)) reply.answer(true);
    else if (this.epochs.get(tx) !== undefined) return reply;
    else if (!rules.mayPrepare(hasLocks)) reply.answer(false);
    else {
      this.epochs.set(tx, epoch);
      this.wake();
      service.submit({ op: 'prepare', holder: this.holder, prepared }, (isLogged) => {
        if (isLogged === undefined) return this.resign();
        env.point('range:prepared');
        if (isLogged === true) env.show({ transaction: tx, state: 'PREPARED' });
        reply.answer(isLogged);
        this.askLater(tx);
      });
    }
    return reply;
  }

  /** The client may be gone: then the store decides. */
  private askLater(tx: string): void {
    const { env, layout } = this;
    const { giveUpMs, repeatMs, stores } = layout;
    env.setTimer(giveUpMs, () => {
      const isOver = (): boolean => !this.epochs.has(tx) || !this.isHolder;
      const end = (decision: Decision): void => this.end(tx, decision);
      retryUntilReply(env, stores, 'ask', { tx, decision: 'ABORTED' }, end, { repeatMs, isOver });
    });
  }

  private end(tx: string, decision: Decision): void {
    if (!this.isHolder || this.epochs.get(tx) === undefined) return;
    const { service, holder, env } = this;
    service.submit({ op: 'decision', holder, tx, decision }, (isLogged) => {
      if (isLogged === undefined) return this.resign();
      this.forget(tx);
      env.show({ transaction: tx, state: decision });
    });
  }

  // --- snapshots (step 8) -----------------------------------------------------------------------

  /**
   * Who locks a key from now on reads a later epoch. So it is enough to wait for those that have it
   * already, until they are over, or have a later epoch, too.
   */
  private snapshot({ epoch, keys }: SnapshotRequest): LaterReply {
    const { env, range, rules, epochs } = this;
    const reply = new LaterReply();
    const answer = (): void => {
      let missing = keys.length;
      for (const key of keys) {
        this.load(key, () => {
          if (--missing === 0) reply.answer(keys.map((one) => range.read(one, epoch)));
        });
      }
    };
    const isLeased = (): boolean => epoch <= range.state.lease.until;
    this.once(isLeased, () => {
      const writers = keys.flatMap((key) => this.locks.writers(key));
      const mustWait = (tx: string): boolean =>
        epochs.has(tx) && rules.waitsFor(epochs.get(tx), epoch);
      const isFree = (): boolean => !writers.some(mustWait);
      env.show({ readers: isFree() ? 'free' : 'waiting' });
      this.once(isFree, answer);
    });
    return reply;
  }

  /** Go on once that is so; never, if the lease is lost before. */
  private once(isSo: () => boolean, goOn: () => void): void {
    if (isSo()) goOn();
    else this.waiting.push(() => this.once(isSo, goOn));
  }

  /** Something has changed that snapshots may wait for. */
  private wake(): void {
    const { waiting } = this;
    this.waiting = [];
    if (this.isHolder) for (const again of waiting) again();
  }
}
