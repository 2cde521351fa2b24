/** Your implementation of a GFS chunkserver. README.md describes the task. */
import type {
  ChunkVersion,
  GfsReply,
  MakeGfsChunkserver,
  MutateRequest,
  Push,
} from 'faultlab/systems/gfs';

export const makeGfsChunkserver: MakeGfsChunkserver = (env, config) => {
  /** The version of each replica on this chunkserver. */
  const versions: Record<string, number> = {};
  // Your code here: load the replicas from env.disk.

  const sendHeartbeat = (): void => {
    env.send(config.master, 'heartbeat', versions);
    env.setTimer(config.retryMs, sendHeartbeat);
  };
  sendHeartbeat();

  env.serve({
    version(_request: ChunkVersion & { current: number }): GfsReply {
      // Your code here: record the chunk's new version number (§4.5).
      return { ok: false };
    },
    copy(_request: ChunkVersion & { source: string }): GfsReply {
      // Your code here: copy the chunk from the chunkserver `source` (§4.3). A handler may be
      // async.
      return { ok: false };
    },
    read(_request: ChunkVersion & { offset: number; size: number }): GfsReply {
      // Your code here: return the requested blocks, unless this replica is stale (§2.4).
      return { ok: false };
    },
    push(_push: Push): GfsReply {
      // Your code here: buffer the pushed data, and forward it to the remaining replicas (§3.2).
      return { ok: false };
    },
    mutate(_request: MutateRequest): GfsReply {
      // Your code here: as the primary, apply the pushed data at all replicas (§3.1, §3.3).
      return { ok: false };
    },
  });
  return {};
};
