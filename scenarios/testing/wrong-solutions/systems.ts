/** Rare bugs of the systems that only their generated scenarios find. */
import { StorageNode } from '../../../systems/aurora/storage.ts';
import type { MakeBitcoinNode } from '../../../systems/bitcoin/contract.ts';
import type { ChunkVersion } from '../../../systems/gfs/contract.ts';
import { DataNode } from '../../../systems/gfs/hdfs/data-node.ts';
import type { LogEntry } from '../../../systems/memcache/contract.ts';
import { InvalidationDaemon } from '../../../systems/memcache/daemon.ts';
import { registry } from '../caught.ts';
import type { WrongLayers } from './wrong-solution.ts';

/** Marks its segment as present before it has repaired it. */
class HastyStorageNode extends StorageNode {
  protected override repair(): void {
    this.env.disk.save('has-segment', '');
    super.repair();
  }
}

/** Executes every copy of a truncate. */
class RecuttingDataNode extends DataNode {
  constructor(...args: ConstructorParameters<typeof DataNode>) {
    super(...args);
    this.env.serve({
      truncate: ({ chunk, version, length }: ChunkVersion & { length: number }) => {
        const replica = this.store.load(chunk);
        if (replica?.version !== version) return { ok: false };
        const blocks = replica.blocks.slice(0, length);
        this.save(chunk, { ...replica, serial: 1, blocks, visible: blocks.length });
        return { ok: true };
      },
    });
  }
}

/** Drops the delete of a key for which an earlier delete is still unconfirmed. */
class MergingDaemon extends InvalidationDaemon {
  protected override invalidate(entries: readonly LogEntry[]): void {
    super.invalidate(entries);
    for (const buffer of this.buffers.values()) {
      const keys = buffer.map(({ request }) => request.id ?? request.key);
      buffer.splice(0, Infinity, ...buffer.filter((_, i) => keys.indexOf(keys[i]!) === i));
    }
  }
}

/** Remembers valid signatures by the transaction's ID, which does not cover them. */
const makeCachingNode: MakeBitcoinNode = (env, config, ...rest) => {
  const verified = new Set<string>();
  const isSignedBy: typeof config.isSignedBy = (transaction, owner) => {
    const key = `${config.idOfTransaction(transaction)} ${owner}`;
    if (config.isSignedBy(transaction, owner)) verified.add(key);
    return verified.has(key);
  };
  const layers = registry.scenario('bitcoin/quiet').layers as { makeBitcoinNode: MakeBitcoinNode };
  return layers.makeBitcoinNode(env, { ...config, isSignedBy }, ...rest);
};

function factoryOf<Args extends unknown[]>(type: new (...args: Args) => object) {
  return (...args: Args): object => new type(...args);
}

export const wrongLayers: readonly WrongLayers[] = [
  {
    bug: 'a storage node claims a segment before its repair',
    system: 'aurora',
    layers: { makeStorageNode: factoryOf(HastyStorageNode) },
    shows: ['aurora/repair', 2],
    check: 'strictly serializable',
  },
  {
    bug: 'a data node executes every copy of a truncate',
    system: 'gfs',
    layers: { makeHdfsDataNode: factoryOf(RecuttingDataNode) },
    shows: ['hdfs/late-duplicates', 1],
    check: 'records are at their offsets',
  },
  {
    bug: 'a daemon merges the deletes of a key',
    system: 'memcache',
    layers: { makeInvalidationDaemon: factoryOf(MergingDaemon) },
    shows: ['memcache/cold-races', 1],
    check: 'all sites converge',
  },
  {
    bug: 'a node caches signatures by transaction',
    system: 'bitcoin',
    layers: { makeBitcoinNode: makeCachingNode },
    shows: ['bitcoin/generated-blocks', 2],
    check: 'the best chain contains only valid blocks',
  },
];
