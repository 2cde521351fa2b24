import type { Bug } from '../../framework/authoring/index.ts';
import { Chunkserver, type Mutation } from './chunkserver.ts';
import { GfsClient } from './client.ts';
import type { GfsReply } from './contract.ts';
import { DataNode } from './hdfs/data-node.ts';
import { NameNode } from './hdfs/name-node.ts';
import { type Chunk, type LogRecord, Master, REPLICAS } from './master.ts';
import type { GfsLayers } from './reference.ts';
import type { Replica } from './replica-store.ts';

class FixedVersionMaster extends Master {
  protected override nextVersion(chunk: Chunk): number {
    return chunk.version || chunk.tried + 1;
  }
}

class OneRackNameNode extends NameNode {
  protected override areEnough(servers: readonly string[]): boolean {
    return servers.length >= REPLICAS;
  }

  protected override isGoodRack(rack: number, used: ReadonlySet<number>): boolean {
    return used.has(rack);
  }
}

class UnflushedMaster extends Master {
  protected override async commit(record: LogRecord): Promise<void> {
    if (record.type !== 'name') return await super.commit(record);
    this.log.write(record);
    this.apply(record);
  }
}

class AnyVersionServer extends Chunkserver {
  protected override onApply(mutation: Mutation): GfsReply {
    const replica = this.store.load(mutation.chunk);
    if (replica === undefined || mutation.serial <= replica.serial) return super.onApply(mutation);
    return { ok: this.apply(replica, mutation) };
  }
}

class EagerServer extends Chunkserver {
  protected override async forward(
    mutation: Mutation,
    secondaries: readonly string[],
  ): Promise<boolean> {
    await super.forward(mutation, secondaries);
    return true;
  }
}

class OwnOffsetServer extends Chunkserver {
  protected override onApply(mutation: Mutation): GfsReply {
    const end = this.store.load(mutation.chunk)?.blocks.length ?? 0;
    return super.onApply(
      mutation.isAppend && mutation.size > 0 ? { ...mutation, offset: end } : mutation,
    );
  }
}

class AnySerialServer extends Chunkserver {
  protected override onApply(mutation: Mutation): GfsReply {
    const replica = this.store.load(mutation.chunk);
    return { ok: replica?.version === mutation.version && this.apply(replica, mutation) };
  }
}

class LateCopyServer extends Chunkserver {
  protected override needsCopy(own: number, copied: number): boolean {
    return own <= copied;
  }
}

class NeverStaleServer extends Chunkserver {
  protected override isStale(): boolean {
    return false;
  }
}

class LeaseKeepingServer extends Chunkserver {
  protected override canBePrimary(): boolean {
    return true;
  }
}

class FanOutClient extends GfsClient {
  protected override push(
    dataId: string,
    blocks: readonly string[],
    replicas: readonly string[],
  ): Promise<GfsReply>[] {
    return replicas.flatMap((replica) => super.push(dataId, blocks, [replica]));
  }
}

class NeverExpiringClient extends GfsClient {
  protected override isFresh(): boolean {
    return true;
  }
}

class AllVisibleDataNode extends DataNode {
  protected override visibleLength({ blocks }: Replica): number {
    return blocks.length;
  }
}

class UncutDataNode extends DataNode {
  protected override cut(blocks: readonly string[]): readonly string[] {
    return blocks;
  }
}

const ON_ALL_REPLICAS = 'an acknowledged record is at its offset on every current replica';

export const bugs: readonly Bug<GfsLayers>[] = [
  {
    id: 'GF1',
    title: 'The master does not increase the chunk version when it grants a lease',
    guarantee: ON_ALL_REPLICAS,
    lesson:
      'A replica that was down has missed mutations. When it returns, the master can recognize ' +
      'it as stale only by its older chunk version.',
    scenarios: ['gfs/stale-replica'],
    layers: { makeGfsMaster: (...args) => new FixedVersionMaster(...args) },
  },
  {
    id: 'GF2',
    title: 'A secondary does not check the chunk version of a mutation',
    guarantee: 'all replicas apply mutations in the same order',
    lesson:
      'A primary can pause after checking its lease, so its mutation can arrive after those of ' +
      'the next primary. Secondaries must reject that mutation because of its old chunk ' +
      'version.',
    scenarios: ['gfs/slow-primary'],
    layers: { makeGfsChunkserver: (...args) => new AnyVersionServer(...args) },
  },
  {
    id: 'GF3',
    title: 'The primary reports success although a secondary did not confirm',
    guarantee: ON_ALL_REPLICAS,
    lesson: 'Clients read from any one replica, so every current replica needs the record.',
    scenarios: ['gfs/failed-append'],
    layers: { makeGfsChunkserver: (...args) => new EagerServer(...args) },
  },
  {
    id: 'GF4',
    title: 'The master replies before its log is flushed',
    guarantee: 'a created file survives a crash of the master',
    lesson:
      'The operation log is the only durable record of the namespace. If the master crashes ' +
      'before the flush, it forgets a file whose creation it has acknowledged.',
    scenarios: ['gfs/replace-servers'],
    layers: { makeGfsMaster: (...args) => new UnflushedMaster(...args) },
  },
  {
    id: 'GF5',
    title: 'A secondary appends at the end of its own replica',
    guarantee: ON_ALL_REPLICAS,
    lesson:
      'After a failed append, the replicas of a chunk can have different lengths. A secondary ' +
      'must therefore write each record at the offset that the primary chose.',
    scenarios: ['gfs/failed-append'],
    layers: { makeGfsChunkserver: (...args) => new OwnOffsetServer(...args) },
  },
  {
    id: 'GF6',
    title: 'A secondary applies a mutation with an old serial number',
    guarantee: 'all replicas apply mutations in the same order',
    lesson:
      'If a secondary applies a late duplicate of a mutation, it overwrites newer data, and no ' +
      'longer matches the other replicas.',
    scenarios: ['gfs/late-duplicates'],
    layers: { makeGfsChunkserver: (...args) => new AnySerialServer(...args) },
  },
  {
    id: 'GF7',
    title: 'The client sends the data to each replica itself',
    guarantee: "a write crosses the client's network card once",
    lesson:
      "Sending the data to three replicas over the client's link takes three times as long. If " +
      'the replicas forward it along a chain, each machine sends the data only once.',
    class: 'performance',
    scenarios: ['gfs/pipeline'],
    layers: { makeGfsClient: (...args) => new FanOutClient(...args) },
  },
  {
    id: 'GF8',
    title: 'A duplicate re-replication request overwrites a replica that is already current',
    guarantee: ON_ALL_REPLICAS,
    lesson:
      'The master resends its request to copy a chunk, so several transfers can be in flight. ' +
      'The new replica receives mutations as soon as the first transfer is complete. Storing a ' +
      'later transfer would erase those mutations.',
    scenarios: ['gfs/slow-copy'],
    layers: { makeGfsChunkserver: (...args) => new LateCopyServer(...args) },
  },
  {
    id: 'GF9',
    title: 'A stale replica accepts a new version',
    guarantee: ON_ALL_REPLICAS,
    lesson:
      'The master learns about replicas from heartbeats, which can be outdated. It may ' +
      'therefore send a new version number to a chunkserver that has lost its replica. If that ' +
      'chunkserver accepts the version, an empty chunk counts as a current replica.',
    scenarios: ['gfs/lost-disk'],
    layers: { makeGfsChunkserver: (...args) => new NeverStaleServer(...args) },
  },
  {
    id: 'GF10',
    title: 'A primary that has lost its replica keeps renewing its lease',
    guarantee: 'mutations resume soon after a chunkserver has failed',
    lesson:
      'The master cannot choose another primary while the lease lasts. If the clock of the ' +
      'primary is a little fast, every renewal arrives in time, and every mutation fails.',
    class: 'liveness',
    scenarios: ['gfs/lost-replica'],
    layers: { makeGfsChunkserver: (...args) => new LeaseKeepingServer(...args) },
  },
  {
    id: 'GF11',
    title: "A client's cached chunk locations never expire",
    guarantee: 'a read is at most as old as its cached location',
    lesson:
      'A stale replica cannot tell that it is stale, and the cached version number is as old ' +
      'as the location. Only the expiry of the cache entry ends the stale reads.',
    scenarios: ['gfs/cached-locations'],
    layers: { makeGfsClient: (...args) => new NeverExpiringClient(...args) },
  },
  {
    id: 'GF12',
    title: 'HDFS: readers see packets that the pipeline has not acknowledged',
    guarantee: 'data that a reader has seen survives lease recovery',
    lesson:
      'Recovery cuts all replicas to the shortest one. Only a packet that the rest of the ' +
      'pipeline has acknowledged is sure to be within that length.',
    scenarios: ['hdfs/lease-recovery'],
    layers: { makeHdfsDataNode: (...args) => new AllVisibleDataNode(...args) },
  },
  {
    id: 'GF13',
    title: 'HDFS: lease recovery does not cut the replicas to one length',
    guarantee: 'all replicas of a closed file are identical',
    lesson:
      'When a writer crashes, the first DataNodes of its pipeline may have packets that the ' +
      'last ones lack. Unlike GFS, HDFS must remove that difference.',
    scenarios: ['hdfs/lease-recovery'],
    layers: { makeHdfsDataNode: (...args) => new UncutDataNode(...args) },
  },
  {
    id: 'GF14',
    title: 'HDFS: all replicas of a chunk are in one rack',
    guarantee: 'every file survives the loss of a rack',
    class: 'liveness',
    lesson:
      'Writes are cheapest within one rack, but its machines share a switch and a power supply, ' +
      'and fail together. One replica in a second rack keeps the chunk available.',
    scenarios: ['hdfs/lost-rack'],
    layers: { makeGfsMaster: (...args) => new OneRackNameNode(...args) },
  },
];
