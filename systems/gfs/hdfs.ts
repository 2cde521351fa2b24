/**
 * The HDFS variant of GFS. Each file has one writer at a time, which orders its own packets, so
 * there is no primary. GFS's chunk version plays the role of HDFS's generation stamp.
 */
import type { Env } from '../../sim/index.ts';
import { isOver } from '../parts/lease.ts';
import { Chunkserver } from './chunkserver.ts';
import { GfsClient, type GfsResult } from './client.ts';
import type { ChunkVersion, GfsChunkserverConfig, GfsReply, GfsSettings } from './contract.ts';
import { type Chunk, type Location, Master } from './master.ts';
import { writeAt } from './replica-store.ts';
import { FAILED } from './rpc.ts';

/**
 * A packet of data, which replaces the chunk's content from `offset` to its end. `rest` lists the
 * DataNodes to which the packet must still be forwarded.
 */
interface Packet extends ChunkVersion {
  readonly offset: number;
  readonly blocks: readonly string[];
  readonly rest: readonly string[];
}

/** The HDFS master. Unlike the GFS master, it grants write leases to clients, one per file. */
export class NameNode extends Master {
  /** The client that holds each file's lease, by file number. */
  private readonly writers = new Map<string, { client: string; grantedAt: number }>();
  /** The highest generation stamp that a writer has already used, by chunk. */
  private readonly used = new Map<string, number>();
  /** Maps each chunk lease to the only client that may write through that lease's pipeline. */
  private readonly owners = new WeakMap<object, string>();

  constructor(env: Env, settings: GfsSettings) {
    super(env, settings);
    env.serve({
      close: ({ chunk, version, isDone }: ChunkVersion & { isDone: boolean }, from) => {
        this.used.set(chunk, Math.max(version, this.used.get(chunk) ?? 0));
        if (isDone && this.writers.get(fileOf(chunk))?.client === from)
          this.writers.delete(fileOf(chunk));
        return { ok: true };
      },
    });
  }

  /**
   * Grants the file's lease to the client, and returns a pipeline of replicas with an unused
   * generation stamp. Returns undefined if the client must ask again, for example because another
   * client holds the lease.
   */
  protected override async replicasToMutate(
    chunk: Chunk,
    client: string,
  ): Promise<readonly string[] | undefined> {
    const now = this.env.monotonic();
    const file = fileOf(chunk.handle);
    const writer = this.writers.get(file);
    const isOwn = writer?.client === client;
    if (!isOwn && writer !== undefined && !isOver(this.settings.leaseMs, writer.grantedAt, now))
      return undefined;
    this.writers.set(file, { client, grantedAt: now });
    const isUsed = (): boolean => (this.used.get(chunk.handle) ?? 0) >= chunk.version;
    if (
      chunk.lease === undefined ||
      isUsed() ||
      (this.owners.get(chunk.lease) ?? client) !== client
    ) {
      await this.changeVersion(chunk);
    }
    if (chunk.lease === undefined || (this.owners.get(chunk.lease) ?? client) !== client)
      return undefined;
    this.owners.set(chunk.lease, client);
    return chunk.lease.replicas;
  }
}

function fileOf(chunk: string): string {
  return chunk.split('.')[0]!;
}

/** The HDFS chunkserver. It also stores packets and forwards them along the write pipeline. */
export class DataNode extends Chunkserver {
  constructor(env: Env, config: GfsChunkserverConfig) {
    super(env, config);
    env.serve({ packet: (packet: Packet) => this.onPacket(packet) });
  }

  /** Stores and forwards a packet. Replies once the rest of the pipeline has acknowledged it. */
  private async onPacket(packet: Packet): Promise<GfsReply> {
    const {
      chunk,
      version,
      offset,
      rest: [next, ...rest],
    } = packet;
    const replica = this.store.load(chunk);
    if (replica?.version !== version) return FAILED;
    // A writer sends one packet per generation stamp, so any further packet is a duplicate.
    if (replica.serial === 0) {
      const blocks = writeAt(replica.blocks.slice(0, offset), offset, packet.blocks);
      this.save(chunk, { ...replica, serial: 1, blocks }, { version, serial: 1 });
    }
    this.env.point('secondary:before-confirm');
    return next === undefined
      ? { ok: true }
      : await this.rpc(next, 'packet', { ...packet, rest }, packet.blocks.length);
  }
}

/**
 * A client whose `append` opens the file, writes one packet, calls `hflush` and closes the file.
 */
export class HdfsClient extends GfsClient {
  override async append(path: string, blocks: readonly string[]): Promise<GfsResult> {
    const { chunkBlocks } = this.settings;
    const invalid = this.validate(path, 0, blocks.length, chunkBlocks / 4);
    if (invalid !== undefined) return invalid;
    /** The offsets in the current chunk at which earlier attempts may have left the record. */
    let tried: number[] = [];
    for (let index: number | undefined; ;) {
      const location = await this.locate({ path, index, isMutation: true });
      if (location.error !== undefined) return { error: location.error };
      const { ok, offset, isFull } = await this.writePacket(location, blocks, tried);
      const isDone = ok && isFull !== true;
      await this.askMaster('close', { chunk: location.chunk, version: location.version, isDone });
      if (isDone) return { offset: location.index * chunkBlocks + offset! };
      index = location.index + Number(ok);
      if (ok) tried = [];
    }
  }

  /**
   * Finds the longest prefix of the chunk on which all replicas agree, and writes the record after
   * that prefix. The record is not written again if an earlier attempt left it in the prefix.
   */
  private async writePacket(
    { chunk, version, replicas }: Location,
    blocks: readonly string[],
    tried: number[],
  ): Promise<GfsReply> {
    const size = this.settings.chunkBlocks;
    const copies = await Promise.all(
      replicas.map((id) => this.rpc(id, 'read', { chunk, version, offset: 0, size })),
    );
    if (!copies.every(({ ok }) => ok)) return FAILED;
    const first = copies[0]!.blocks!;
    const differsAt = first.findIndex((block, i) =>
      copies.some((copy) => copy.blocks![i] !== block),
    );
    const end = differsAt < 0 ? first.length : differsAt;
    const earlier = tried.find((at) =>
      blocks.every((block, i) => at + i < end && first[at + i] === block),
    );
    const isFull = earlier === undefined && end + blocks.length > size;
    const padding = Array.from({ length: size - end }, () => '');
    // If the record is already on all replicas, send an empty packet anyway. It truncates any
    // replica that is longer than the others.
    const data = earlier === undefined ? blocks : [];
    tried.push(end);
    const packet = {
      chunk,
      version,
      offset: end,
      blocks: isFull ? padding : data,
      rest: replicas.slice(1),
    };
    const { ok } = await this.rpc(replicas[0]!, 'packet', packet, packet.blocks.length);
    return { ok, offset: earlier ?? end, isFull };
  }
}
