/**
 * A storage server: local puts and gets (§4.4, §4.5), and replication between datacenters (§4.4).
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { type Numbered, Stream, StreamReceiver } from '../parts/stream.ts';
import { Waiters } from '../parts/waiters.ts';
import { type Announcement, Checkpoint } from './checkpoint.ts';
import { type CopsConfig, serverOf } from './contract.ts';
import {
  type Dependency,
  type GetReply,
  type GetRequest,
  type PutReply,
  type PutRequest,
  type ReplicatedWrite,
  SERVER_NUMBERS,
} from './messages.ts';
import { VersionStore } from './version-store.ts';

/**
 * The disk record of a committed write. `put` identifies the client's request, and is set only if
 * this server accepted the write directly from a client.
 */
interface CommitRecord {
  readonly write: ReplicatedWrite;
  readonly put?: Pick<PutRequest, 'client' | 'number'>;
}

/**
 * The connection to one peer: the server with the same keys in another datacenter. It delivers
 * writes in order, like TCP, but they may commit in any order.
 */
interface Link {
  readonly stream: Stream<ReplicatedWrite>;
  readonly receiver: StreamReceiver<ReplicatedWrite>;
  /** The sequence number up to which all of the peer's writes are committed here. */
  committedUpTo: number;
  /** The sequence numbers of the peer's writes that were committed ahead of an earlier one. */
  readonly committedEarly: Set<number>;
}

export class CopsServer {
  protected readonly env: Env;
  protected readonly config: CopsConfig;
  protected readonly store: VersionStore;
  /**
   * The servers of all datacenters. For any version, `version % SERVER_NUMBERS` is the index in
   * this list of the server that assigned the version.
   */
  private readonly servers: readonly string[];
  private readonly links = new Map<string, Link>();
  private readonly committed = new Set<number>();
  /** The replicated writes that wait for their dependencies. A crash loses them. */
  private readonly held = new Set<ReplicatedWrite>();
  /** The last put of each client, so that a retry gets the same version. */
  private readonly lastPuts = new Map<string, { number: number; version: number }>();
  private readonly dependencyChecks = new Waiters();
  /** The pending replies to other servers' dependency checks, by version. */
  private readonly checkReplies = new Map<number, LaterReply<boolean>>();
  private readonly checkpoint: Checkpoint;
  private records = 0;
  /** The number of puts that this server has accepted. */
  private puts = 0;
  /** The Lamport clock. */
  private time = 0;
  private savedTime = 0;

  constructor(env: Env, config: CopsConfig) {
    this.env = env;
    this.config = config;
    this.servers = config.datacenters.flat();
    this.store = new VersionStore(env, config.hasTransactions ? config.transTimeMs : 0);
    const index = config.datacenters[config.datacenter]!.indexOf(env.id);
    for (const peer of config.datacenters.map((servers) => servers[index]!)) {
      if (peer !== env.id) this.links.set(peer, this.linkTo(peer));
    }
    this.recover();
    this.checkpoint = new Checkpoint(env, this.servers, this.checkpointDelayMs(), {
      announce: () => this.announce(),
      advanceClock: (time) => this.advanceClock(time),
    });
    env.serve({
      put_after: (request: PutRequest) => this.put(request),
      get_by_version: (request: GetRequest) => this.get(request),
      dep_check: (dependency: Dependency) => this.onDependencyCheck(dependency),
    });
    env.receive({
      replicate: (write: ReplicatedWrite, peer) => {
        if (!this.links.get(peer)!.receiver.receive(write)) this.acknowledge(peer);
      },
      ack: ({ sn }: Numbered, peer) => this.links.get(peer)!.stream.acknowledge(sn),
    });
  }

  /** Returns the Lamport time of a new put. It is higher than that of every dependency. */
  protected nextTime(nearest: readonly Dependency[]): number {
    for (const { version } of nearest) this.advanceClock(Math.floor(version / SERVER_NUMBERS));
    return this.time + 1;
  }

  /** Calls `done` once the servers of this datacenter have committed a write's dependencies. */
  protected checkDependencies({ nearest }: ReplicatedWrite, done: () => void): void {
    let missing = nearest.length;
    if (missing === 0) return done();
    const onCommitted = (): void => {
      if (--missing === 0) done();
    };
    for (const dependency of nearest) {
      const server = serverOf(this.config, dependency.key);
      if (server === this.env.id)
        this.dependencyChecks.when(() => this.isCommitted(dependency), onCommitted);
      else retryUntilReply(this.env, [server], 'dep_check', dependency, onCommitted, this.config);
    }
  }

  /**
   * Returns true if this server has committed exactly this version. Finding a higher version of the
   * key is not enough, because that may be a concurrent write with other dependencies.
   */
  protected isCommitted({ version }: Dependency): boolean {
    return this.committed.has(version);
  }

  /**
   * Returns how long a dependency is retained after all datacenters have committed it. This is the
   * maximum duration of a get transaction, so it is 0 in plain COPS.
   */
  protected checkpointDelayMs(): number {
    return this.config.hasTransactions ? this.config.transTimeMs : 0;
  }

  /** Returns the last Lamport time that this server announced before it restarted, or 0. */
  protected loadAnnouncedTime(): number {
    return Number(this.env.disk.read('time') ?? 0);
  }

  private put({ client, number, ...content }: PutRequest): PutReply | undefined {
    const { env } = this;
    if (number > (this.lastPuts.get(client)?.number ?? 0)) {
      const version =
        this.nextTime(content.nearest) * SERVER_NUMBERS + this.servers.indexOf(env.id);
      const record = { write: { ...content, version, sn: this.puts + 1 }, put: { client, number } };
      this.save(record);
      env.point('put:saved');
      this.apply(record);
    }
    const last = this.lastPuts.get(client)!;
    if (number < last.number) return undefined;
    return { version: last.version, stableBelow: this.checkpoint.stableBelow };
  }

  private get({ key, version }: GetRequest): GetReply {
    const { stableBelow } = this.checkpoint;
    const stored = this.store.get(key, version);
    if (stored === undefined) return { write: null, stableBelow };
    const all = stored.all.filter((one) => one.version >= stableBelow);
    return { write: { key, value: stored.value, version: stored.version, all }, stableBelow };
  }

  /** Replies once a version is committed. Retransmissions share a reply, and add no waiter. */
  private onDependencyCheck(dependency: Dependency): LaterReply<boolean> {
    const pending = this.checkReplies.get(dependency.version);
    if (pending !== undefined) return pending;
    const reply = new LaterReply<boolean>();
    this.checkReplies.set(dependency.version, reply);
    this.dependencyChecks.when(
      () => this.isCommitted(dependency),
      () => {
        this.checkReplies.delete(dependency.version);
        reply.answer(true);
      },
    );
    return reply;
  }

  private linkTo(peer: string): Link {
    const { env, config } = this;
    return {
      stream: new Stream(env, config.repeatMs, (write) => env.send(peer, 'replicate', write)),
      receiver: new StreamReceiver((write) => this.onReplicate(write, peer)),
      committedUpTo: 0,
      committedEarly: new Set(),
    };
  }

  /** Commits a peer's write once its own dependencies are committed, whatever else is waiting. */
  private onReplicate(write: ReplicatedWrite, peer: string): void {
    if (this.committed.has(write.version)) return;
    this.held.add(write);
    this.checkDependencies(write, () => {
      this.env.point('remote:before-commit');
      this.save({ write });
      this.held.delete(write);
      this.apply({ write });
      this.acknowledge(peer);
      this.showHeld();
    });
    if (this.held.has(write)) this.showHeld();
  }

  private showHeld(): void {
    this.env.show({ held: [...new Set([...this.held].map(({ key }) => key))] });
  }

  /** Acknowledges a peer's writes up to the first one that is held, which a crash would lose. */
  private acknowledge(peer: string): void {
    this.env.send(peer, 'ack', { sn: this.links.get(peer)!.committedUpTo });
  }

  private save(record: CommitRecord): void {
    this.env.disk.save(`commit-${this.records++}`, JSON.stringify(record));
  }

  private apply({ write, put }: CommitRecord): void {
    const { version } = write;
    this.advanceClock(Math.floor(version / SERVER_NUMBERS));
    this.committed.add(version);
    this.store.add(write);
    if (put === undefined) {
      const link = this.links.get(this.servers[version % SERVER_NUMBERS]!)!;
      link.committedEarly.add(write.sn);
      while (link.committedEarly.delete(link.committedUpTo + 1)) link.committedUpTo++;
      // The peer does not resend acknowledged writes, such as one that was committed early before a
      // restart. The receiver must not wait for them.
      link.receiver.delivered = Math.max(link.receiver.delivered, link.committedUpTo);
    } else {
      this.puts = write.sn;
      this.lastPuts.set(put.client, { number: put.number, version });
      for (const { stream } of this.links.values()) stream.send(write);
    }
    this.dependencyChecks.recheck();
  }

  /**
   * Replays the commit records on disk after a restart. The server does not persist which writes
   * its peers have acknowledged, so it replicates all of its own puts again.
   */
  private recover(): void {
    const { disk } = this.env;
    this.time = this.loadAnnouncedTime();
    for (let saved; (saved = disk.read(`commit-${this.records}`)) !== undefined; this.records++) {
      this.apply(JSON.parse(String(saved)) as CommitRecord);
    }
    for (const { stream } of this.links.values()) stream.open(0);
  }

  private announce(): Announcement {
    const { time } = this;
    // Persist the Lamport time before announcing it. Other servers rely on every later put of this
    // server having a higher Lamport time, even after a restart.
    if (time > this.savedTime) this.env.disk.save('time', String((this.savedTime = time)));
    const pending = [...this.links.values()].map(
      ({ stream }) => stream.unacknowledged[0]?.version ?? Infinity,
    );
    return { time, oldestPending: Math.min((time + 1) * SERVER_NUMBERS, ...pending) };
  }

  private advanceClock(time: number): void {
    this.time = Math.max(this.time, time);
  }
}
