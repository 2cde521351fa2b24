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

/** The replication state for one peer: the server with the same keys in another datacenter. */
interface Link {
  readonly stream: Stream<ReplicatedWrite>;
  readonly receiver: StreamReceiver<ReplicatedWrite>;
  /**
   * The writes that have arrived but are not committed, in order. Dependencies are checked only for
   * the first write in the queue.
   */
  readonly queue: ReplicatedWrite[];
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
  /**
   * The last committed write from each origin: this server, and the servers that store the same
   * keys in the other datacenters.
   */
  private readonly lastFrom = new Map<string, ReplicatedWrite>();
  /** The last put of each client, so that a retry gets the same version. */
  private readonly lastPuts = new Map<string, { number: number; version: number }>();
  private readonly dependencyChecks = new Waiters();
  private readonly checkpoint: Checkpoint | undefined;
  private records = 0;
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
    this.checkpoint = config.hasTransactions
      ? new Checkpoint(env, this.servers, this.checkpointDelayMs(), {
          announce: () => this.announce(),
          advanceClock: (time) => this.advanceClock(time),
        })
      : undefined;
    env.serve({
      put_after: (request: PutRequest) => this.put(request),
      get_by_version: (request: GetRequest) => this.get(request),
      dep_check: (dependency: Dependency) => {
        const reply = new LaterReply<boolean>();
        this.dependencyChecks.when(
          () => this.isCommitted(dependency),
          () => reply.answer(true),
        );
        return reply;
      },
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

  /** Calls `done` once the servers of this datacenter have committed all given dependencies. */
  protected checkDependencies([first, ...rest]: readonly Dependency[], done: () => void): void {
    if (first === undefined) return done();
    const next = (): void => this.checkDependencies(rest, done);
    const server = serverOf(this.config, first.key);
    if (server === this.env.id) this.dependencyChecks.when(() => this.isCommitted(first), next);
    else retryUntilReply(this.env, [server], 'dep_check', first, next, this.config);
  }

  /**
   * Returns true if this server has committed exactly this version. Finding a higher version of the
   * key is not enough, because that may be a concurrent write with other dependencies. Writes from
   * the same origin server commit in order, so it suffices to compare `version` with the last write
   * committed from its origin.
   */
  protected isCommitted({ version }: Dependency): boolean {
    return version <= (this.lastFrom.get(this.originOf(version))?.version ?? 0);
  }

  /**
   * Returns how long a dependency is retained after all datacenters have committed it. This is the
   * maximum duration of a get transaction.
   */
  protected checkpointDelayMs(): number {
    return this.config.transTimeMs;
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
      const sn = (this.lastFrom.get(env.id)?.sn ?? 0) + 1;
      const record = { write: { ...content, version, sn }, put: { client, number } };
      this.save(record);
      env.point('put:saved');
      this.apply(record);
    }
    const last = this.lastPuts.get(client)!;
    if (number < last.number) return undefined;
    return { version: last.version, stableBelow: this.checkpoint?.stableBelow ?? 0 };
  }

  private get({ key, version }: GetRequest): GetReply {
    const stableBelow = this.checkpoint?.stableBelow ?? 0;
    const stored = this.store.get(key, version);
    if (stored === undefined) return { write: null, stableBelow };
    const all = stored.all.filter((one) => one.version >= stableBelow);
    return { write: { key, value: stored.value, version: stored.version, all }, stableBelow };
  }

  private linkTo(peer: string): Link {
    const { env, config } = this;
    const queue: ReplicatedWrite[] = [];
    return {
      queue,
      stream: new Stream(env, config.repeatMs, (write) => env.send(peer, 'replicate', write)),
      receiver: new StreamReceiver((write) => {
        if (queue.push(write) === 1) this.commitNext(peer, queue);
      }),
    };
  }

  /** Commits the writes queued from `peer` in order, each once its dependencies are committed. */
  private commitNext(peer: string, queue: ReplicatedWrite[]): void {
    const write = queue[0]!;
    this.checkDependencies(write.nearest, () => {
      this.env.point('remote:before-commit');
      this.save({ write });
      this.apply({ write });
      this.acknowledge(peer);
      queue.shift();
      if (queue.length > 0) this.commitNext(peer, queue);
      else this.showHeld();
    });
    this.showHeld();
  }

  private showHeld(): void {
    const queued = [...this.links.values()].flatMap(({ queue }) => queue.slice(0, 1));
    this.env.show({ held: queued.map(({ key }) => key) });
  }

  /**
   * Acknowledges the last write from `peer` that is committed here. Queued writes are not
   * acknowledged, because a crash loses the queue.
   */
  private acknowledge(peer: string): void {
    this.env.send(peer, 'ack', { sn: this.lastFrom.get(peer)?.sn ?? 0 });
  }

  private save(record: CommitRecord): void {
    this.env.disk.save(`commit-${this.records++}`, JSON.stringify(record));
  }

  private apply({ write, put }: CommitRecord): void {
    const { version } = write;
    this.advanceClock(Math.floor(version / SERVER_NUMBERS));
    this.lastFrom.set(this.originOf(version), write);
    this.store.add(write);
    if (put !== undefined) {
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
    for (const [peer, { stream, receiver }] of this.links) {
      receiver.delivered = this.lastFrom.get(peer)?.sn ?? 0;
      stream.open(0);
    }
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

  private originOf(version: number): string {
    return this.servers[version % SERVER_NUMBERS]!;
  }
}
