import type { Env } from '../../sim/index.ts';
import { oneAtATime } from '../parts/call.ts';
import { isOver } from '../parts/lease.ts';
import { WriteAheadLog } from '../parts/write-ahead-log.ts';
import type { ChunkVersion, GfsReply, GfsSettings } from './contract.ts';
import { Placement } from './placement.ts';
import { ATTEMPTS, FAILED, type Rpc, rpcOf } from './rpc.ts';

/** The number of replicas per chunk (§2.3). */
export const REPLICAS = 3;

/**
 * A request to create the file `path` or, if `to` is set, to rename it. `number` is the client's
 * sequence number, which stays the same in a retransmission.
 */
export interface NameRequest {
  readonly client: string;
  readonly number: number;
  readonly path: string;
  readonly to?: string | undefined;
}

/**
 * A record of the operation log (§2.6.3). A chunk version is logged as `tried` before the master
 * sends it to the replicas, and as `current` once they have confirmed it.
 */
export type LogRecord =
  | ({ readonly type: 'name' } & NameRequest)
  | ({ readonly type: 'tried' | 'current' } & ChunkVersion)
  | Checkpoint;

/** The master's persistent state, which replaces the earlier records of its log (§2.6.3). */
interface Checkpoint {
  readonly type: 'checkpoint';
  readonly files: readonly (readonly [path: string, file: number])[];
  readonly lastReplies: readonly (readonly [client: string, reply: NameReply])[];
  readonly chunks: readonly (readonly [handle: string, tried: number, version: number])[];
}

/** The result of a client's {@link NameRequest} with this number. */
interface NameReply {
  readonly number: number;
  readonly error: string | undefined;
}

/**
 * A request for the location of chunk `index` of a file, or of its last chunk if `index` is
 * undefined.
 */
export interface LocateRequest {
  readonly path: string;
  readonly index?: number | undefined;
  readonly isMutation?: boolean | undefined;
  /** In HDFS, the incarnation of the client that asks for the file's lease. */
  readonly writer?: string | undefined;
}

/** The replicas of a chunk, with the primary first. Version 0 means that the chunk has no data. */
export interface Location extends ChunkVersion {
  readonly index: number;
  /** The number of chunks in the file. */
  readonly chunks: number;
  readonly replicas: readonly string[];
  readonly error?: 'not-found' | undefined;
}

/**
 * The master's state for one chunk. `version` is the chunk's current version, and `tried` is the
 * highest version that the master has proposed to replicas. Only these two are persistent.
 */
export interface Chunk {
  readonly handle: string;
  tried: number;
  version: number;
  /** The version that each chunkserver is known to have. */
  readonly holders: Map<string, number>;
  lease?: { readonly replicas: readonly string[]; grantedAt: number } | undefined;
  /** The change of the chunk's version that is in progress, if any. */
  change?: Promise<void> | undefined;
}

/** The master: the namespace, chunk versions, leases and re-replication. */
export class Master {
  /** The number of chunk version changes that this master has completed since it started. */
  versionCount: number = 0;
  protected readonly env: Env;
  protected readonly settings: GfsSettings;
  protected readonly log: WriteAheadLog<LogRecord>;
  protected readonly rpc: Rpc;
  private readonly placement: Placement;
  /**
   * The number of each file, by path. Chunk handles contain this number instead of the path, so a
   * rename does not change them.
   */
  private readonly files = new Map<string, number>();
  private readonly chunkCounts = new Map<number, number>();
  private readonly chunks = new Map<string, Chunk>();
  private readonly lastReplies = new Map<string, NameReply>();
  /** The records that are in the log, but are not applied yet because they may not be durable. */
  private readonly unapplied = new Set<LogRecord>();
  private readonly heardAt = new Map<string, number>();
  /**
   * The time at which this master restarted, or -Infinity if its log had no chunks. Leases are not
   * logged, so the master assumes that every chunk was leased just before this time.
   */
  private readonly restartedAt: number;
  private readonly startedAt: number;

  constructor(env: Env, settings: GfsSettings) {
    this.env = env;
    this.settings = settings;
    this.rpc = rpcOf(env, settings);
    this.placement = new Placement(env, settings.leaseMs);
    this.log = new WriteAheadLog(env);
    for (const record of this.log.found) this.apply(record);
    this.restartedAt = this.chunks.size > 0 ? env.monotonic() : -Infinity;
    this.startedAt = env.monotonic();
    const enqueue = oneAtATime();
    env.serve({
      name: (request: NameRequest) => enqueue(() => this.onName(request)),
      locate: (request: LocateRequest, from) => this.onLocate(request, from),
      count: ({ path, chunk }: { path: string; chunk: string }) => this.onCount(path, chunk),
      lease: (request: ChunkVersion, from) => this.onLease(request, from),
      release: ({ chunk, version }: ChunkVersion) => {
        if (this.chunkOf(chunk).version === version) this.chunkOf(chunk).lease = undefined;
        return { ok: true };
      },
    });
    env.receive({
      heartbeat: (versions: Record<string, number>, from) => this.onHeartbeat(versions, from),
    });
    this.repair();
  }

  /** Writes a record to the operation log, and applies it only once it is durable (§2.6.3). */
  protected async commit(record: LogRecord): Promise<void> {
    this.env.point('master:before-log');
    this.unapplied.add(record);
    await new Promise<void>((resolve) => this.log.force(record, resolve));
    this.unapplied.delete(record);
    this.apply(record);
    if (this.log.needsCheckpoint(this.settings.checkpointBytes ?? 1_000_000)) this.checkpoint();
  }

  private checkpoint(): void {
    const chunks = [...this.chunks.values()]
      .filter(({ tried }) => tried > 0)
      .map(({ handle, tried, version }) => [handle, tried, version] as const);
    const names = { files: [...this.files], lastReplies: [...this.lastReplies] };
    this.log.checkpoint([{ type: 'checkpoint', ...names, chunks }, ...this.unapplied]);
  }

  private restore({ files, lastReplies, chunks }: Checkpoint): void {
    for (const [path, file] of files) this.files.set(path, file);
    for (const [client, reply] of lastReplies) this.lastReplies.set(client, reply);
    for (const [chunk, tried, version] of chunks) {
      this.apply({ type: 'tried', chunk, version: tried });
      this.apply({ type: 'current', chunk, version });
    }
  }

  protected apply(record: LogRecord): void {
    if (record.type === 'checkpoint') return this.restore(record);
    if (record.type === 'name') {
      this.lastReplies.set(record.client, {
        number: record.number,
        error: this.changeName(record),
      });
      return;
    }
    const chunk = this.chunkOf(record.chunk);
    if (record.type === 'tried') chunk.tried = record.version;
    else chunk.version = record.version;
    const [file, index] = record.chunk.split('.').map(Number) as [number, number];
    this.chunkCounts.set(file, Math.max(this.chunkCounts.get(file) ?? 0, index + 1));
  }

  private changeName({ path, to }: NameRequest): string | undefined {
    const { files } = this;
    if (to !== undefined && !files.has(path)) return 'not-found';
    if (files.has(to ?? path)) return 'exists';
    files.set(to ?? path, files.get(path) ?? files.size + 1);
    if (to !== undefined) files.delete(path);
    return undefined;
  }

  private async onName(request: NameRequest): Promise<{ error: string | undefined }> {
    const isNew = request.number > (this.lastReplies.get(request.client)?.number ?? 0);
    if (isNew) await this.commit({ type: 'name', ...request });
    return { error: this.lastReplies.get(request.client)!.error };
  }

  /** Returns a chunk's location, or undefined if the client must ask again. */
  protected async onLocate(
    request: LocateRequest,
    from: string,
  ): Promise<Partial<Location> | undefined> {
    const file = this.files.get(request.path);
    if (file === undefined) return { error: 'not-found' };
    const chunks = this.chunkCounts.get(file) ?? 0;
    const index = request.index ?? Math.max(0, chunks - 1);
    const chunk = this.chunkOf(`${file}.${index}`);
    const replicas =
      request.isMutation === true
        ? await this.replicasToMutate(chunk, request.writer ?? from)
        : this.currentReplicas(chunk);
    return replicas && { chunk: chunk.handle, version: chunk.version, index, chunks, replicas };
  }

  /** Returns the number of a file's chunks, or 0 if `chunk` does not belong to that path. */
  private onCount(path: string, chunk: string): number {
    const file = this.files.get(path);
    return file !== undefined && chunk.startsWith(`${file}.`)
      ? (this.chunkCounts.get(file) ?? 0)
      : 0;
  }

  /**
   * Returns the replicas that a mutation must reach, with the primary first. Grants a new lease if
   * the chunk has none (§3.1).
   */
  protected async replicasToMutate(
    chunk: Chunk,
    _client: string,
  ): Promise<readonly string[] | undefined> {
    if (!this.isLeased(chunk)) await this.changeVersion(chunk);
    return chunk.lease?.replicas;
  }

  /**
   * Extends a primary's lease. If the lease has expired and the chunk has too few replicas, the
   * request fails, so that the master can re-replicate the chunk first.
   */
  private onLease({ chunk: handle, version }: ChunkVersion, from: string): GfsReply {
    const chunk = this.chunkOf(handle);
    const { lease } = chunk;
    if (chunk.version !== version || lease?.replicas[0] !== from) return FAILED;
    const isRunning = this.env.monotonic() < lease.grantedAt + this.settings.leaseMs;
    if (!isRunning && this.needsRepair(chunk)) return FAILED;
    lease.grantedAt = this.env.monotonic();
    return { ok: true, secondaries: lease.replicas.slice(1) };
  }

  /** Returns the replicas of the last granted or extended lease, with the primary first. */
  lastLeased(): readonly string[] {
    const leases = [...this.chunks.values()].flatMap(({ lease }) => lease ?? []);
    return leases.toSorted((a, b) => b.grantedAt - a.grantedAt)[0]?.replicas ?? [];
  }

  private isLeased({ lease }: Chunk): boolean {
    return !isOver(
      this.settings.leaseMs,
      lease?.grantedAt ?? this.restartedAt,
      this.env.monotonic(),
    );
  }

  /**
   * Gives the chunk a new version and a new lease. If a version change is already in progress,
   * waits for that one instead.
   */
  protected async changeVersion(chunk: Chunk): Promise<void> {
    chunk.lease = undefined;
    chunk.change ??= this.agreeOnVersion(chunk);
    const { change } = chunk;
    await change;
    if (chunk.change === change) chunk.change = undefined;
  }

  /**
   * Advances a chunk to a new version on its current replicas, and re-replicates it if it has too
   * few (§4.3, §4.5). A replica that does not reply may still have stored the new version. In that
   * case the master repeats the process without that replica and with a higher version, which
   * guarantees that the replica is recognized as stale.
   */
  private async agreeOnVersion(chunk: Chunk): Promise<void> {
    const { handle, version: current } = chunk;
    const existing = this.currentReplicas(chunk);
    if (this.awaitsChunkservers(current === 0 ? this.liveServers() : existing)) return;
    const missing = Math.max(Number(this.needsRepair(chunk)), REPLICAS - existing.length);
    const chosen = this.chooseServers(this.spareServers(chunk), missing, existing);
    // A new chunk is created empty on its chunkservers, so there is nothing to copy.
    let [replicas, added] = current === 0 ? [chosen, []] : [existing, chosen];
    while (replicas.length > 0) {
      const next = { chunk: handle, version: this.nextVersion(chunk) };
      await this.commit({ type: 'tried', ...next });
      const kept = await this.confirming(replicas, 'version', { ...next, current });
      this.env.point('master:after-version');
      const isConfirmed = kept.length === replicas.length;
      const copied = isConfirmed
        ? await this.confirming(added, 'copy', { ...next, source: kept[0] })
        : [];
      replicas = [...kept, ...copied].toSorted();
      if (isConfirmed && copied.length === added.length) {
        await this.commit({ type: 'current', ...next });
        this.versionCount++;
        for (const id of replicas) chunk.holders.set(id, next.version);
        if (!(await this.prepareReplicas(replicas, next))) return;
        chunk.lease = { replicas, grantedAt: this.env.monotonic() };
        return this.env.show({ primary: replicas[0], version: next.version, chunk: handle });
      }
      if (isConfirmed) added = [];
    }
  }

  /** Chooses up to `count` of the candidates for new replicas of a chunk (§4.3). */
  protected chooseServers(
    candidates: readonly string[],
    count: number,
    _existing: readonly string[],
  ): string[] {
    return this.placement.choose(candidates, count, (id) => this.usageOf(id));
  }

  /**
   * Returns true if the master has just started and knows too few servers for a chunk. A new
   * version at this point would make the replicas that have not reported yet stale.
   */
  private awaitsChunkservers(known: readonly string[]): boolean {
    const isStarting = this.env.monotonic() < this.startedAt + ATTEMPTS * this.settings.retryMs;
    return isStarting && !this.areEnough(known);
  }

  /** Returns true if a chunk can be placed as intended on these chunkservers alone. */
  protected areEnough(servers: readonly string[]): boolean {
    return servers.length >= REPLICAS;
  }

  /**
   * Runs between a new version and its lease, and resolves with false if it failed. GFS has nothing
   * to do here, because its replicas may differ.
   */
  protected prepareReplicas(_replicas: readonly string[], _next: ChunkVersion): Promise<boolean> {
    return Promise.resolve(true);
  }

  protected nextVersion(chunk: Chunk): number {
    return chunk.tried + 1;
  }

  /** Sends a request to several chunkservers, and returns those that confirm it. */
  private async confirming(servers: string[], method: string, request: object): Promise<string[]> {
    const replies = await Promise.all(servers.map((id) => this.rpc(id, method, request)));
    return servers.filter((_, i) => replies[i]!.ok);
  }

  /**
   * Records the chunk versions that a chunkserver reports. The master learns chunk locations this
   * way, and does not log them (§2.6.2).
   */
  private onHeartbeat(versions: Readonly<Record<string, number>>, from: string): void {
    this.heardAt.set(from, this.env.monotonic());
    for (const { handle, holders } of this.chunks.values())
      holders.set(from, versions[handle] ?? 0);
  }

  /** Re-replicates the chunks that have too few replicas and no lease (§4.3). */
  private repair(): void {
    for (const chunk of this.chunks.values()) {
      if (this.isLeased(chunk) || chunk.change !== undefined || !this.needsRepair(chunk)) continue;
      this.env.spawn('repair', async () => {
        if (!this.isLeased(chunk)) await this.changeVersion(chunk);
      });
    }
    this.env.setTimer(this.settings.leaseMs, () => this.repair());
  }

  private needsRepair(chunk: Chunk): boolean {
    const current = this.currentReplicas(chunk);
    if (current.length === 0 || this.areEnough(current)) return false;
    const helps = (id: string): boolean =>
      current.length < REPLICAS || this.areEnough([...current, id]);
    return this.spareServers(chunk).some(helps);
  }

  private currentReplicas({ holders, version }: Chunk): string[] {
    return this.liveServers().filter((id) => version > 0 && (holders.get(id) ?? 0) >= version);
  }

  private spareServers(chunk: Chunk): string[] {
    const current = this.currentReplicas(chunk);
    return this.liveServers().filter((id) => !current.includes(id));
  }

  /** Returns the number of replicas on a chunkserver, as an estimate of its disk usage. */
  private usageOf(server: string): number {
    return [...this.chunks.values()].filter(({ holders }) => (holders.get(server) ?? 0) > 0).length;
  }

  private liveServers(): string[] {
    const since = this.env.monotonic() - ATTEMPTS * this.settings.retryMs;
    return [...this.heardAt].flatMap(([id, at]) => (at >= since ? [id] : [])).toSorted();
  }

  private chunkOf(handle: string): Chunk {
    const chunk = this.chunks.get(handle) ?? { handle, tried: 0, version: 0, holders: new Map() };
    this.chunks.set(handle, chunk);
    return chunk;
  }
}
