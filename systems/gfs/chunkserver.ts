import type { Env } from '../../sim/index.ts';
import { oneAtATime } from '../parts/call.ts';
import { Lease } from '../parts/lease.ts';
import type {
  ChunkVersion,
  GfsChunkserverConfig,
  GfsEvent,
  GfsReply,
  MutateRequest,
  Push,
} from './contract.ts';
import { type Replica, ReplicaStore, writeAt } from './replica-store.ts';
import { FAILED, type Rpc, rpcOf } from './rpc.ts';

/** Beyond this many pushes, the oldest ages out (§3.1), because its client may have crashed. */
const MAX_BUFFERS = 1000;

/**
 * A write or append to which the primary has assigned a serial number (§3.1, step 5). A mutation of
 * size 0 only pads the chunk up to `offset`.
 */
export interface Mutation extends ChunkVersion {
  readonly serial: number;
  readonly offset: number;
  readonly dataId: string;
  readonly size: number;
  readonly isAppend: boolean;
}

interface ReadRequest extends ChunkVersion {
  readonly offset: number;
  readonly size: number;
  /** True if another chunkserver copies the replica, which includes blocks that are not visible. */
  readonly isCopy?: boolean | undefined;
}

type ReadReply = GfsReply & Pick<Replica, 'visible'>;

/** The state of a primary for one version of a chunk. */
interface Primary {
  lease: Lease;
  readonly enqueue: ReturnType<typeof oneAtATime>;
  secondaries: readonly string[];
}

/** A chunkserver. It is the primary of the chunks for which it holds a lease. */
export class Chunkserver {
  protected readonly env: Env;
  protected readonly config: GfsChunkserverConfig;
  protected readonly store: ReplicaStore;
  protected readonly rpc: Rpc;
  /** The blocks that clients have pushed for their mutations, by data ID. */
  private readonly buffers = new Map<string, string[]>();
  /** The result of each request, so that a retransmitted request is not executed again. */
  private readonly results = new Map<string, Promise<GfsReply>>();
  private readonly primaries = new Map<string, Primary>();

  constructor(env: Env, config: GfsChunkserverConfig) {
    this.env = env;
    this.config = config;
    this.store = new ReplicaStore(env);
    this.rpc = rpcOf(env, config);
    env.serve({
      version: (request: ChunkVersion & { current: number }) => this.onVersion(request),
      copy: (request: ChunkVersion & { source: string }) => this.onCopy(request),
      read: (request: ReadRequest, from) => this.onRead(request, from),
      push: (push: Push) => this.onPush(push),
      mutate: (request: MutateRequest) => this.onMutate(request),
      apply: (mutation: Mutation) => this.onApply(mutation),
    });
    env.receive({ data: () => {} });
    env.show({ version: Object.values(this.store.versions).at(-1) });
    this.sendHeartbeat();
  }

  private sendHeartbeat(): void {
    this.env.send(this.config.master, 'heartbeat', this.store.versions);
    this.env.setTimer(this.config.retryMs, () => this.sendHeartbeat());
  }

  /**
   * Handles the master's request to advance a chunk from version `current` to `version`. Fails if
   * this server's replica is stale (§4.5). A chunk that this server does not store counts as
   * version 0.
   */
  private onVersion({ chunk, version, current }: ChunkVersion & { current: number }): GfsReply {
    const { version: own = 0, blocks = [], visible } = this.store.load(chunk) ?? {};
    if (this.isStale(own, current) || own > version) return FAILED;
    if (own < version) this.save(chunk, { version, blocks, visible, serial: 0, attempts: {} });
    return { ok: true };
  }

  /**
   * Returns true if the local replica's version `own` is older than the master's `current` version.
   * The chunkserver checks this itself, because the master's information may be outdated.
   */
  protected isStale(own: number, current: number): boolean {
    return own < current;
  }

  /** Copies a chunk from another chunkserver (§4.3). */
  private async onCopy({
    chunk,
    version,
    source,
  }: ChunkVersion & { source: string }): Promise<GfsReply> {
    const request = { chunk, version, offset: 0, size: this.config.chunkBlocks, isCopy: true };
    const { blocks, visible }: ReadReply = await this.rpc(source, 'read', request);
    if (blocks === undefined) return FAILED;
    if (this.needsCopy(this.store.load(chunk)?.version ?? 0, version)) {
      this.save(chunk, { version, blocks, visible, serial: 0, attempts: {} });
    }
    return { ok: true };
  }

  /**
   * Returns true if a chunk fetched from another server should replace the local replica. A copy
   * with the same version must not, because the local replica may have received mutations since.
   */
  protected needsCopy(own: number, copied: number): boolean {
    return own < copied;
  }

  private onRead({ chunk, version, offset, size, isCopy }: ReadRequest, from: string): ReadReply {
    const replica = this.store.load(chunk);
    if (replica === undefined || replica.version < version) return FAILED;
    const length = isCopy === true ? replica.blocks.length : this.visibleLength(replica);
    const blocks = replica.blocks.slice(offset, Math.min(length, offset + size));
    // The simulator gives RPC replies no size. Send a dummy message of the data's size, so that the
    // read still uses network bandwidth.
    const bytes = blocks.length * this.config.blockBytes;
    if (bytes > 0) this.env.send(from, 'data', {}, { bytes });
    return { ok: true, blocks, visible: replica.visible };
  }

  protected visibleLength({ blocks, visible }: Replica): number {
    return visible ?? blocks.length;
  }

  /**
   * Buffers a pushed block, and immediately forwards it to the next replica in the chain (§3.2).
   */
  private async onPush({ dataId, part, block, rest: [next, ...rest] }: Push): Promise<GfsReply> {
    const buffer = this.buffers.get(dataId) ?? [];
    buffer[part] = block;
    this.buffers.set(dataId, buffer);
    if (this.buffers.size > MAX_BUFFERS) this.buffers.delete(this.buffers.keys().next().value!);
    return next === undefined
      ? { ok: true }
      : await this.rpc(next, 'push', { dataId, part, block, rest }, 1);
  }

  private onMutate(request: MutateRequest): Promise<GfsReply> {
    const dataId = `${request.client}#${request.attempt}`;
    const key = `${request.chunk} ${request.version}`;
    const primary = this.primaries.get(key) ?? {
      lease: new Lease(this.env, this.config.leaseMs),
      enqueue: oneAtATime(),
      secondaries: [],
    };
    this.primaries.set(key, primary);
    const result =
      this.results.get(dataId) ?? primary.enqueue(() => this.mutate(request, dataId, primary));
    this.results.set(dataId, result);
    return result;
  }

  /**
   * Runs at the primary. Assigns the next serial number to a write (§3.1) or a record append
   * (§3.3), and applies the mutation to all replicas.
   */
  private async mutate(
    request: MutateRequest,
    dataId: string,
    primary: Primary,
  ): Promise<GfsReply> {
    const { chunk, version, client, attempt } = request;
    const { master, chunkBlocks } = this.config;
    if (!this.canBePrimary(request)) return await this.release(request, primary);
    if (!primary.lease.isHeld) {
      const sentAt = this.env.monotonic();
      const { secondaries } = await this.rpc(master, 'lease', { chunk, version });
      if (secondaries === undefined) return FAILED;
      primary.lease.granted(sentAt);
      primary.secondaries = secondaries;
    }
    const replica = this.store.load(chunk);
    if (replica?.version !== version || !primary.lease.isHeld) return FAILED;
    // If a later attempt of this client has already been applied, this one is obsolete. Reject it,
    // so that it cannot overwrite the client's newer data.
    if (attempt <= (replica.attempts[client] ?? 0)) return FAILED;
    const isAppend = request.offset === undefined;
    const start = request.offset ?? replica.blocks.length;
    const isFull = start + request.size > chunkBlocks;
    const [offset, size] = isFull ? [chunkBlocks, 0] : [start, request.size];
    const mutation = { chunk, version, serial: replica.serial + 1, offset, dataId, size, isAppend };
    const attempts = { ...replica.attempts, [client]: attempt };
    if (!this.apply({ ...replica, attempts }, mutation)) return FAILED;
    this.env.point('primary:before-forward');
    if (await this.forward(mutation, primary.secondaries)) return { ok: true, offset, isFull };
    return await this.release(request, primary);
  }

  /** Returns true if this server still has the replica for which the master made it the primary. */
  protected canBePrimary({ chunk, version }: ChunkVersion): boolean {
    return this.store.load(chunk)?.version === version;
  }

  /**
   * Gives the lease back after a replica has failed, so that the master can grant a new lease that
   * excludes the failed replica. Resolves with the reply to the client.
   */
  private async release({ chunk, version }: ChunkVersion, primary: Primary): Promise<GfsReply> {
    primary.lease = new Lease(this.env, this.config.leaseMs);
    await this.rpc(this.config.master, 'release', { chunk, version });
    return FAILED;
  }

  /** Resolves with true if all secondaries have applied the mutation. */
  protected async forward(mutation: Mutation, secondaries: readonly string[]): Promise<boolean> {
    const replies = await Promise.all(secondaries.map((id) => this.rpc(id, 'apply', mutation)));
    return replies.every(({ ok }) => ok);
  }

  protected onApply(mutation: Mutation): GfsReply {
    const replica = this.store.load(mutation.chunk);
    if (replica?.version !== mutation.version || mutation.serial < replica.serial) return FAILED;
    if (mutation.serial > replica.serial && !this.apply(replica, mutation)) return FAILED;
    this.env.point('secondary:before-confirm');
    return { ok: true };
  }

  /**
   * Writes a mutation's data to the local replica. Returns false if the pushed data is no longer in
   * memory, because this server has restarted since the push.
   */
  protected apply(
    replica: Replica,
    { chunk, version, serial, offset, dataId, size }: Mutation,
  ): boolean {
    const data = Object.values(this.buffers.get(dataId) ?? []).slice(0, size);
    if (data.length < size) return false;
    const blocks = writeAt(replica.blocks, offset, data);
    this.save(chunk, { ...replica, serial, blocks }, { version, serial });
    return true;
  }

  protected save(chunk: string, replica: Replica, mutation?: GfsEvent['mutation']): void {
    this.store.save(chunk, replica);
    const { version, blocks } = replica;
    this.config.report({ type: 'stored', chunk, version, blocks, mutation });
    this.env.show({ version });
  }
}
