/**
 * A replica of Grove's key/value store (Sharma et al., SOSP 2023). The primary sends each write to
 * all backups, and commits it once it is on every disk. Any replica that holds a lease replies to
 * reads without contacting another node.
 */
import type { Env } from '../../sim/index.ts';
import type { Reply, Request } from '../parts/group-client.ts';
import type { InEpoch } from '../parts/member.ts';
import { Stream, StreamReceiver } from '../parts/stream.ts';
import { Waiters } from '../parts/waiters.ts';
import type { ReconfigurationRpcs, ReplicaConfig } from './contract.ts';
import type { GroveRules } from './rules.ts';
import { type State, Store } from './store.ts';

/** A write, as the primary sends it to a backup. */
export interface Operation extends InEpoch {
  /** The operation's index in the order in which all replicas apply operations. */
  readonly sn: number;
  readonly client: string;
  readonly request: Request;
}

/**
 * The body of the `durable` and `committed` messages, which state that all operations with an index
 * below `next` are on disk or committed.
 */
export interface LogPrefix extends InEpoch {
  readonly next: number;
}

/** The primary's state for one backup. */
interface Backup {
  readonly sent: Stream<Operation>;
  /** The operations before this index are on the backup's disk. */
  durable: number;
}

interface SavedState extends State, InEpoch {
  readonly isSealed: boolean;
}

/** The primary announces the commit index this often, in ms. */
const ANNOUNCE_MS = 5;
const FILE = 'state';
/** The next state is written here first, because a crash can tear a write that is not flushed. */
const DRAFT = 'state.new';

/** A replica server. A restart creates a new instance, which recovers its state from disk. */
export class Replica {
  // Persistent state:
  protected epoch = 0;
  /** True if the replica has been sealed, and so accepts no more operations in its epoch. */
  protected isSealed = false;
  private store = new Store();

  // Volatile state:
  /** The operations before this index are known to be on the disks of all replicas. */
  private committed = 0;
  /** The operations before this index are known to be on this replica's disk. */
  private durable = 0;
  private isSaving = false;
  private leaseUntil = 0;
  private isFresh = false;
  /** The replication state of each backup, by node name. Undefined unless this is the primary. */
  private backups: Map<string, Backup> | undefined;
  /** The node from which this backup last received an operation. */
  private primary: string | undefined;
  /** The replies that are held back, each until the operation that it depends on is committed. */
  private waiting = new Waiters();
  protected readonly received: StreamReceiver<Operation>;

  private readonly env: Env;
  private readonly config: ReplicaConfig;
  private readonly rules: GroveRules;

  constructor(env: Env, config: ReplicaConfig, rules: GroveRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.received = new StreamReceiver((operation) => void this.execute(operation));
    this.recover();
    env.receive({
      write: (request: Request, client) => this.onWrite(request, client),
      read: (request: Request, client) => this.onRead(request, client),
      apply: (operation: Operation, primary) => this.onApply(operation, primary),
      durable: (prefix: LogPrefix, backup) => this.onDurable(prefix, backup),
      committed: (prefix: LogPrefix, primary) => this.onCommitted(prefix, primary),
      stale: (message: InEpoch) => this.onStale(message),
    });
    const rpcs: ReconfigurationRpcs<State> = {
      epoch: () => this.epoch,
      getState: ({ epoch }) => this.getState(epoch),
      setState: ({ epoch, state }) => this.setState(epoch, state),
      becomePrimary: ({ epoch, servers }) => this.becomePrimary(epoch, servers),
    };
    env.serve({ ...rpcs });
    this.renewLease();
  }

  // --- Writes at the primary --------------------------------------------------------------------

  private onWrite(request: Request, client: string): void {
    if (this.backups === undefined || this.isSealed) return;
    const operation: Operation = { epoch: this.epoch, sn: this.store.next, client, request };
    const reply = this.execute(operation);
    this.env.point('primary:before-send');
    for (const { sent } of this.backups.values()) sent.send(operation);
    this.saveInBackground();
    this.replyAfterCommit(client, reply, operation.sn);
  }

  private execute({ epoch, sn: index, client, request }: Operation): Reply {
    const reply = this.store.write(index, client, request);
    this.config.report({ type: 'applied', epoch, index, client, number: request.number });
    this.show();
    return reply;
  }

  private onDurable({ epoch, next }: LogPrefix, node: string): void {
    const backup = this.backups?.get(node);
    if (backup === undefined || epoch !== this.epoch) return;
    backup.sent.acknowledge(next - 1);
    backup.durable = Math.max(backup.durable, next);
    this.commit();
  }

  /** Advances the commit index to cover the operations that are on the disks of all replicas. */
  private commit(): void {
    const others = [...this.backups!.values()].map(({ durable }) => durable);
    this.advanceCommitted(Math.min(this.durable, ...others));
    this.env.point('primary:after-commit');
  }

  /**
   * Periodically sends the commit index to the backups. A backup needs it to reply to reads of
   * recently written values.
   */
  private announceCommitted(): void {
    const { env, epoch, committed: next } = this;
    for (const node of this.backups!.keys()) env.send(node, 'committed', { epoch, next });
    env.setTimer(ANNOUNCE_MS, () => {
      if (this.backups !== undefined && epoch === this.epoch) this.announceCommitted();
    });
  }

  /**
   * Steps down after a backup has rejected this primary's epoch. That backup is sealed or in
   * another epoch, so this primary can commit nothing more.
   */
  private onStale({ epoch }: InEpoch): void {
    if (epoch !== this.epoch) return;
    if (this.backups !== undefined) this.config.report({ type: 'stopped', epoch });
    this.stepDown();
    this.show();
  }

  // --- Writes at a backup -----------------------------------------------------------------------

  protected onApply(operation: Operation, primary: string): void {
    if (this.isSealed || operation.epoch !== this.epoch) return this.reject(operation, primary);
    this.primary = primary;
    const before = this.store.next;
    // A duplicate means that the primary missed an acknowledgement, so acknowledge again.
    if (!this.received.receive(operation)) this.acknowledge();
    else if (this.store.next > before) this.saveInBackground();
  }

  /**
   * Notifies the primary of how many operations are on this replica's disk. On the primary itself,
   * this advances the commit index directly.
   */
  private acknowledge(): void {
    const { env, epoch, durable, primary } = this;
    if (this.backups !== undefined) this.commit();
    else if (primary !== undefined) env.send(primary, 'durable', { epoch, next: durable });
  }

  private reject({ epoch }: InEpoch, primary: string): void {
    this.env.send(primary, 'stale', { epoch });
  }

  private onCommitted(prefix: LogPrefix, primary: string): void {
    if (prefix.epoch < this.epoch) this.reject(prefix, primary);
    if (prefix.epoch === this.epoch) this.advanceCommitted(prefix.next);
  }

  private advanceCommitted(next: number): void {
    if (next <= this.committed) return;
    this.committed = next;
    this.config.report({ type: 'committed', epoch: this.epoch, next });
    this.show();
    this.waiting.recheck();
  }

  // --- Reads at any replica ---------------------------------------------------------------------

  /**
   * Serves a read from the local state if this replica holds a lease. While the lease lasts, no
   * newer epoch has started, so this replica has every committed write.
   */
  private onRead({ number, key }: Request, client: string): void {
    const version = this.store.read(key);
    if (!this.rules.isHeld(this.leaseUntil, this.env.interval())) return;
    this.replyAfterCommit(client, { number, value: version.value }, this.rules.readsAfter(version));
  }

  /**
   * Sends a reply once the operation at `index` is committed. If the epoch ends first, the reply is
   * never sent.
   */
  private replyAfterCommit(client: string, reply: Reply, index: number): void {
    const send = (): void => this.env.send(client, 'reply', reply);
    this.waiting.when(() => index < this.committed, send);
  }

  private renewLease(): void {
    const { env, epoch } = this;
    const { configService, leaseMs } = this.config;
    env.request(configService, 'lease', { epoch }, (until) => {
      if (typeof until !== 'number' || epoch !== this.epoch) return;
      this.leaseUntil = until;
      env.show({ leaseUntil: until });
    });
    env.setTimer(leaseMs / 4, () => this.renewLease());
  }

  // --- Reconfiguration; see reconfigure.ts ------------------------------------------------------

  private getState(epoch: number): State | undefined {
    if (epoch <= this.epoch) return undefined;
    this.seal();
    this.save();
    this.show();
    return this.store.state;
  }

  /**
   * Stops accepting operations in this epoch. A commit needs every replica, so from now on this
   * replica's state includes every operation that the epoch can ever commit.
   */
  protected seal(): void {
    this.isSealed = true;
    this.config.report({ type: 'stopped', epoch: this.epoch });
  }

  private setState(epoch: number, state: State): boolean {
    if (epoch > this.epoch) {
      this.enterEpoch(epoch, state);
      this.isFresh = true;
      this.save();
      this.show();
    }
    return epoch === this.epoch;
  }

  private enterEpoch(epoch: number, state: State): void {
    this.stepDown();
    this.epoch = epoch;
    this.isSealed = false;
    this.store = new Store(state);
    this.received.delivered = state.next - 1;
    this.received.discardEarly();
    this.primary = undefined;
    this.leaseUntil = 0;
    this.waiting = new Waiters();
  }

  private becomePrimary(epoch: number, servers: readonly string[]): boolean {
    if (epoch === this.epoch && this.rules.mayLead(this.isFresh)) {
      this.isFresh = false;
      this.stepDown();
      const others = servers.filter((node) => node !== this.env.id);
      this.backups = new Map(others.map((node) => [node, this.connectBackup(node)]));
      this.config.report({ type: 'primary', epoch, servers });
      // Every server of the epoch has stored the same initial state, so that state is committed.
      this.advanceCommitted(this.store.next);
      this.announceCommitted();
      this.show();
    }
    return epoch === this.epoch && this.backups !== undefined;
  }

  private connectBackup(node: string): Backup {
    const transmit = (operation: Operation): void => this.env.send(node, 'apply', operation);
    const sent = new Stream(this.env, this.config.repeatMs, transmit);
    sent.open(-1);
    return { sent, durable: 0 };
  }

  private stepDown(): void {
    for (const { sent } of this.backups?.values() ?? []) sent.close();
    this.backups = undefined;
  }

  // --- The disk ---------------------------------------------------------------------------------

  private recover(): void {
    // The previous process may have ended between its rename and the flush.
    this.env.disk.fsyncSync(FILE);
    const saved = this.env.disk.read(FILE);
    if (saved === undefined) return;
    const { epoch, isSealed, ...state } = JSON.parse(String(saved)) as SavedState;
    this.enterEpoch(epoch, state);
    this.isSealed = isSealed;
    this.show();
  }

  private serialize(): string {
    const saved: SavedState = { epoch: this.epoch, isSealed: this.isSealed, ...this.store.state };
    return JSON.stringify(saved);
  }

  /** Makes the state durable before returning. */
  private save(): void {
    this.env.disk.remove(DRAFT);
    this.env.disk.save(FILE, this.serialize());
    this.markDurable(this.store.next);
  }

  /**
   * Starts writing the state to disk without waiting. Operations that arrive during the flush are
   * written together by the next flush.
   */
  private saveInBackground(): void {
    if (this.isSaving) return;
    this.isSaving = true;
    const { env, epoch } = this;
    const { next } = this.store;
    env.point(`${this.role}:before-durable`);
    this.replaceFile(() => {
      this.isSaving = false;
      if (epoch === this.epoch && next > this.durable) this.markDurable(next);
      if (this.durable < this.store.next) this.saveInBackground();
      this.acknowledge();
    });
  }

  private replaceFile(done: () => void): void {
    const { disk } = this.env;
    const flush = (file: string, next: () => void): void =>
      disk.flush(file, (error) => {
        if (error !== undefined) throw error;
        next();
      });
    disk.write(DRAFT, this.serialize());
    flush(DRAFT, () => {
      // The draft is gone if `save` has stored a newer state in the meantime.
      if (disk.exists(DRAFT)) disk.rename(DRAFT, FILE);
      flush(FILE, done);
    });
  }

  private markDurable(next: number): void {
    this.durable = next;
    this.config.report({ type: 'stored', epoch: this.epoch, next });
  }

  private show(): void {
    const { role, epoch, store, committed } = this;
    this.env.show({ role, epoch, next: store.next, committed });
  }

  private get role(): 'sealed' | 'primary' | 'backup' {
    if (this.isSealed) return 'sealed';
    return this.backups === undefined ? 'backup' : 'primary';
  }
}
