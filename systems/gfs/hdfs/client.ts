import { GfsClient, type GfsResult } from '../client.ts';
import type { Location } from '../master.ts';

/** The number of blocks per packet. */
const PACKET_BLOCKS = 2;

/** The progress of one append across the pipelines that it uses. */
interface Stream {
  /** The blocks that are not known to be stored. */
  unacknowledged: readonly string[];
  /** The offset in the chunk and the generation stamp of those blocks in a failed pipeline. */
  sent?: { readonly at: number; readonly version: number } | undefined;
  /** The offset in the file of the first stored block. */
  offset?: number | undefined;
  /** The offset in the file after the last stored block. */
  continuesAt?: number | undefined;
}

/** A client whose `append` opens the file, streams packets, calls `hflush` and closes the file. */
export class HdfsClient extends GfsClient {
  override async append(path: string, blocks: readonly string[]): Promise<GfsResult> {
    const invalid = this.validate(path, 0, blocks.length, this.settings.chunkBlocks);
    if (invalid !== undefined) return invalid;
    const stream: Stream = { unacknowledged: blocks };
    for (let index: number | undefined; ;) {
      const location = await this.locate({ path, index, isMutation: true });
      if (location.error !== undefined) return { error: location.error };
      const outcome = await this.writeTo(location, stream);
      const isDone = outcome === 'flushed' || outcome === 'unknown';
      await this.askMaster('close', { chunk: location.chunk, version: location.version, isDone });
      if (outcome === 'unknown') return { isIncomplete: true };
      if (isDone) return { offset: stream.offset };
      index = location.index + Number(outcome === 'full');
    }
  }

  /**
   * Continues a stream through a new pipeline, whose replicas all have the same content. Packets of
   * a failed pipeline that survived its recovery are not sent again.
   */
  private async writeTo(
    location: Location,
    stream: Stream,
  ): Promise<'flushed' | 'full' | 'failed' | 'unknown'> {
    const { chunk, version, index, replicas } = location;
    const { chunkBlocks } = this.settings;
    const acknowledge = (at: number, count: number): void => {
      if (count > 0) {
        stream.offset ??= index * chunkBlocks + at;
        stream.continuesAt = index * chunkBlocks + at + count;
      }
      stream.unacknowledged = stream.unacknowledged.slice(count);
      stream.sent = undefined;
    };
    const { sent } = stream;
    if (sent !== undefined) {
      const request = { chunk, version, offset: sent.at, size: chunkBlocks };
      const { blocks } = await this.rpc(replicas[0]!, 'read', request);
      if (blocks === undefined) return 'failed';
      const survivors = stream.unacknowledged.filter((block, i) => blocks[i] === block);
      // If another writer has had the chunk since, equal blocks may be that writer's.
      const isAlone = (location.ownSince ?? version) <= sent.version + 1;
      if (survivors.length > 0 && !isAlone) return 'unknown';
      acknowledge(sent.at, survivors.length);
      if (stream.unacknowledged.length === 0) return 'flushed';
    }
    const { offset: end } = await this.rpc(replicas[0]!, 'length', { chunk, version });
    if (end === undefined) return 'failed';
    // If another writer has appended after a stored part of the record, the record can no longer
    // be completed. A write that fails after losing its lease leaves such a fragment in HDFS too.
    if (stream.continuesAt !== undefined && stream.continuesAt !== index * chunkBlocks + end) {
      return 'unknown';
    }
    if (end + stream.unacknowledged.length > chunkBlocks) {
      const padding = Array.from({ length: chunkBlocks - end }, () => '');
      return (await this.flush(location, end, padding)) ? 'full' : 'failed';
    }
    stream.sent = { at: end, version };
    if (!(await this.flush(location, end, stream.unacknowledged))) return 'failed';
    acknowledge(end, stream.unacknowledged.length);
    return 'flushed';
  }

  /**
   * Sends blocks as packets, without waiting for one acknowledgement before the next packet. Like
   * `hflush`, resolves with true once the whole pipeline has acknowledged all of them.
   */
  private async flush(
    { chunk, version, replicas: [first, ...rest] }: Location,
    offset: number,
    blocks: readonly string[],
  ): Promise<boolean> {
    const acks = Array.from({ length: Math.ceil(blocks.length / PACKET_BLOCKS) }, (_, i) => {
      const part = blocks.slice(i * PACKET_BLOCKS, (i + 1) * PACKET_BLOCKS);
      const packet = { chunk, version, offset: offset + i * PACKET_BLOCKS, blocks: part, rest };
      return this.rpc(first!, 'packet', packet, part.length);
    });
    return (await Promise.all(acks)).every(({ ok }) => ok);
  }
}
