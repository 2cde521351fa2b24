import type { Env } from '../../sim/index.ts';
import { Chunkserver } from './chunkserver.ts';
import { GfsClient } from './client.ts';
import type { GfsSettings, MakeGfsChunkserver } from './contract.ts';
import { HdfsClient } from './hdfs/client.ts';
import { DataNode } from './hdfs/data-node.ts';
import { NameNode } from './hdfs/name-node.ts';
import { Master } from './master.ts';

/**
 * The parts of GFS that a known bug or the HDFS variant can replace. A user's implementation
 * provides only the chunkserver, and optionally the DataNode.
 */
export interface GfsLayers {
  readonly makeGfsChunkserver: MakeGfsChunkserver;
  readonly makeHdfsDataNode: MakeGfsChunkserver;
  /** The layer that runs on the chunkservers' nodes. */
  readonly storageLayer: 'makeGfsChunkserver' | 'makeHdfsDataNode';
  readonly makeGfsMaster: (env: Env, settings: GfsSettings) => Master;
  readonly makeGfsClient: (env: Env, settings: GfsSettings) => GfsClient;
}

export const gfsLayers: GfsLayers = {
  makeGfsChunkserver: (env, config) => new Chunkserver(env, config),
  makeHdfsDataNode: (env, config) => new DataNode(env, config),
  storageLayer: 'makeGfsChunkserver',
  makeGfsMaster: (env, settings) => new Master(env, settings),
  makeGfsClient: (env, settings) => new GfsClient(env, settings),
};

export const hdfsLayers: Partial<GfsLayers> = {
  storageLayer: 'makeHdfsDataNode',
  makeGfsMaster: (env, settings) => new NameNode(env, settings),
  makeGfsClient: (env, settings) => new HdfsClient(env, settings),
};

export const RETRY_MS = 60;

/** Returns the settings of a small cluster, in which chunks fill up after a few records. */
export function settingsOf({
  leaseMs,
  locationCacheMs,
  racks,
  retryMs = RETRY_MS,
}: Pick<GfsSettings, 'leaseMs' | 'locationCacheMs' | 'racks'> & {
  readonly retryMs?: number;
}): GfsSettings {
  return {
    master: 'master',
    chunkBlocks: 8,
    blockBytes: 0,
    checkpointBytes: 1000,
    leaseMs,
    retryMs,
    locationCacheMs,
    racks,
  };
}
