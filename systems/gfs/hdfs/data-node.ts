import type { Env } from '../../../sim/index.ts';
import { Waiters } from '../../parts/waiters.ts';
import { Chunkserver } from '../chunkserver.ts';
import type { ChunkVersion, GfsChunkserverConfig, GfsReply, Packet } from '../contract.ts';
import type { Replica } from '../replica-store.ts';
import { FAILED } from '../rpc.ts';

/** The `serial` of a replica that has been cut to the agreed length in its generation stamp. */
const RECOVERED = 1;

/**
 * The HDFS chunkserver. It stores packets in order and forwards them along the pipeline. Readers
 * see a packet only once the rest of the pipeline has acknowledged it.
 */
export class DataNode extends Chunkserver {
  /** The packets that have overtaken an earlier one. */
  private readonly early = new Waiters();

  constructor(env: Env, config: GfsChunkserverConfig) {
    super(env, config);
    env.serve({
      packet: (packet: Packet) => this.onPacket(packet),
      length: (request: ChunkVersion): GfsReply => {
        const offset = this.replicaOf(request)?.blocks.length;
        return { ok: offset !== undefined, offset };
      },
      truncate: (request: ChunkVersion & { length: number }) => this.onTruncate(request),
    });
  }

  private replicaOf({ chunk, version }: ChunkVersion): Replica | undefined {
    const replica = this.store.load(chunk);
    return replica?.version === version ? replica : undefined;
  }

  /** Cuts a replica to the length that all replicas have. A repeated request has no effect. */
  private onTruncate(request: ChunkVersion & { length: number }): GfsReply {
    const replica = this.replicaOf(request);
    if (replica === undefined) return FAILED;
    if (replica.serial === RECOVERED) return { ok: true };
    const blocks = this.cut(replica.blocks, request.length);
    this.save(request.chunk, { ...replica, serial: RECOVERED, blocks, visible: blocks.length });
    return { ok: true };
  }

  protected cut(blocks: readonly string[], length: number): readonly string[] {
    return blocks.slice(0, length);
  }

  /** Stores and forwards a packet. Replies once the rest of the pipeline has acknowledged it. */
  private async onPacket(packet: Packet): Promise<GfsReply> {
    const { chunk, offset, blocks } = packet;
    const [next, ...rest] = packet.rest;
    const isNext = (): boolean => offset <= (this.replicaOf(packet)?.blocks.length ?? Infinity);
    await new Promise<void>((resolve) => this.early.when(isNext, resolve));
    const before = this.replicaOf(packet);
    if (before?.serial !== RECOVERED) return FAILED;
    if (offset === before.blocks.length)
      this.save(chunk, { ...before, blocks: [...before.blocks, ...blocks] });
    this.early.recheck();
    this.env.point('secondary:before-confirm');
    const isAcked =
      next === undefined || (await this.rpc(next, 'packet', { ...packet, rest }, blocks.length)).ok;
    const after = this.replicaOf(packet);
    if (!isAcked || after === undefined) return FAILED;
    const visible = offset + blocks.length;
    if (visible > after.visible!) this.save(chunk, { ...after, visible });
    return { ok: true };
  }
}
