import { GfsClient, type GfsResult } from '../client.ts';
import type { Location } from '../master.ts';

/** The number of blocks per packet. */
const PACKET_BLOCKS = 2;

/** The progress of one append across the pipelines that it uses. */
interface Stream {
  readonly blocks: readonly string[];
  /** The chunk and the offset to which the blocks were last sent, if any. */
  sent?: { readonly chunk: string; readonly at: number } | undefined;
}

/** A client whose `append` opens the file, streams packets, calls `hflush` and closes the file. */
export class HdfsClient extends GfsClient {
  override async append(path: string, blocks: readonly string[]): Promise<GfsResult> {
    const invalid = this.validate(path, 0, blocks.length, this.settings.chunkBlocks);
    if (invalid !== undefined) return invalid;
    const stream: Stream = { blocks };
    const writer = this.name;
    for (let index: number | undefined; ;) {
      const location = await this.locate({ path, index, isMutation: true, writer });
      // A rename can take the path away from the chunk that the blocks were sent to.
      if (stream.sent !== undefined && stream.sent.chunk !== location.chunk)
        return { isIncomplete: true };
      if (location.error !== undefined) return { error: location.error };
      const { chunk, version } = location;
      const outcome = await this.writeTo(location, stream);
      const isDone = outcome === 'flushed' || outcome === 'unknown';
      await this.askMaster('close', { chunk, version, writer, isDone });
      if (outcome === 'unknown') return { isIncomplete: true };
      if (isDone) return { offset: location.index * this.settings.chunkBlocks + stream.sent!.at };
      index = location.index + Number(outcome === 'full');
    }
  }

  /**
   * Continues a stream through a new pipeline, whose replicas all have the same content. The blocks
   * are sent again only if the chunk has not grown, because stored data does not name its writer.
   */
  private async writeTo(
    location: Location,
    stream: Stream,
  ): Promise<'flushed' | 'full' | 'failed' | 'unknown'> {
    const { chunk, version, replicas } = location;
    const { chunkBlocks } = this.settings;
    const { offset: end } = await this.rpc(replicas[0]!, 'length', { chunk, version });
    if (end === undefined) return 'failed';
    if (stream.sent !== undefined && stream.sent.at !== end) return 'unknown';
    if (end + stream.blocks.length > chunkBlocks) {
      const padding = Array.from({ length: chunkBlocks - end }, () => '');
      return (await this.flush(location, end, padding)) ? 'full' : 'failed';
    }
    stream.sent = { chunk, at: end };
    return (await this.flush(location, end, stream.blocks)) ? 'flushed' : 'failed';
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
