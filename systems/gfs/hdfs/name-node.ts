/**
 * The master of the HDFS variant. Each file has one writer at a time, which orders its own packets,
 * so there is no primary. GFS's chunk version plays the role of HDFS's generation stamp.
 */
import type { Env } from '../../../sim/index.ts';
import { isOver } from '../../parts/lease.ts';
import type { ChunkVersion, GfsSettings } from '../contract.ts';
import { type Chunk, Master } from '../master.ts';

/**
 * The hard limit of a lease, as a multiple of the soft limit `leaseMs`. After the soft limit
 * another client may take the lease. After the hard limit the NameNode closes the file itself.
 */
export const HARD_LIMIT = 3;

/** Unlike the GFS master, the NameNode grants its leases to clients, one per file. */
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
      close: ({
        chunk,
        version,
        writer,
        isDone,
      }: ChunkVersion & { writer: string; isDone: boolean }) => {
        // A late copy of a request must not end a lease that its writer has obtained since.
        if (version <= (this.used.get(chunk) ?? 0)) return { ok: true };
        this.used.set(chunk, version);
        if (isDone && this.writers.get(fileOf(chunk))?.client === writer)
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
    const lease = { client, grantedAt: now };
    this.writers.set(file, lease);
    this.env.setTimer(HARD_LIMIT * this.settings.leaseMs, async () => {
      if (this.writers.get(file) !== lease) return;
      this.writers.delete(file);
      await this.changeVersion(chunk);
    });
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

  /**
   * Puts a chunk's replicas into exactly two racks if possible. The chunk then survives the loss of
   * either rack, and a write needs only one copy in the other rack.
   */
  protected override chooseServers(
    candidates: readonly string[],
    count: number,
    existing: readonly string[],
  ): string[] {
    const { racks = 1 } = this.settings;
    if (racks === 1) return super.chooseServers(candidates, count, existing);
    const chosen: string[] = [];
    for (let i = 0; i < count; i++) {
      const used = new Set([...existing, ...chosen].map((id) => rackOf(id, racks)));
      const free = candidates.filter((id) => !chosen.includes(id));
      const preferred = free.filter((id) => this.isGoodRack(rackOf(id, racks), used));
      chosen.push(...super.chooseServers(preferred.length > 0 ? preferred : free, 1, existing));
    }
    return chosen;
  }

  protected override areEnough(servers: readonly string[]): boolean {
    const { racks = 1 } = this.settings;
    const used = new Set(servers.map((id) => rackOf(id, racks)));
    return super.areEnough(servers) && used.size >= Math.min(2, racks);
  }

  /** Returns true if the next replica should go to `rack`, given the other replicas' racks. */
  protected isGoodRack(rack: number, used: ReadonlySet<number>): boolean {
    return used.size < 2 ? !used.has(rack) : used.has(rack);
  }

  /**
   * Completes the recovery of a lease or a pipeline. The new generation stamp has stopped the last
   * writer's packets. Every acknowledged packet is on all replicas, so the shortest one has them
   * all.
   */
  protected override async prepareReplicas(
    replicas: readonly string[],
    next: ChunkVersion,
  ): Promise<boolean> {
    const replies = await Promise.all(replicas.map((id) => this.rpc(id, 'length', next)));
    if (!replies.every(({ ok }) => ok)) return false;
    const request = { ...next, length: Math.min(...replies.map(({ offset }) => offset!)) };
    const cuts = await Promise.all(replicas.map((id) => this.rpc(id, 'truncate', request)));
    return cuts.every(({ ok }) => ok);
  }
}

/** Returns the rack of a DataNode, such as 1 for `s3` if there are two racks. */
export function rackOf(node: string, racks: number): number {
  return Number(node.slice(1)) % racks;
}

function fileOf(chunk: string): string {
  return chunk.split('.')[0]!;
}
