import type { Env, Peer } from '../sim/index.ts';
import type { WorkerHost } from './contract.ts';
import type { FetchArgs, FetchReply } from './held-outputs.ts';
import { intermediateName } from './names.ts';
import { encode, type Buckets } from './pairs.ts';

/** Identifies one attempt of a map task. `reduces` is the number of partitions of its output. */
export interface MapOutputSpec {
  readonly task: number;
  readonly attempt: number;
  readonly reduces: number;
}

/** A worker's disk, network and file operations. */
export interface WorkerPorts {
  /** Returns how long to wait before asking the coordinator again, in ms. */
  waitMs(env: Env): number;
  /**
   * The maximum number of times that a worker sends the report that it has completed a task. If no
   * report arrives, the task times out and the coordinator assigns it again.
   */
  readonly patience: number;
  /** Durably stores a map attempt's output on this worker's disk (§3.1, step 4). */
  keep(env: Env, output: MapOutputSpec, buckets: Buckets): Promise<void>;
  /**
   * Fetches a reduce task's input from another node. Resolves with undefined if it is unreachable.
   */
  fetch(env: Env, holder: Peer, args: FetchArgs): Promise<FetchReply | undefined>;
  /** Writes an output file atomically, unless another attempt has already committed it (§3.3). */
  commit(host: WorkerHost, temporary: string, final: string, content: string): Promise<void>;
}

/** Number of attempts to fetch from a node before its map outputs are reported as lost. */
const MAX_FETCH_ATTEMPTS = 5;

export const workerPorts: WorkerPorts = {
  waitMs: (env) => env.random.between(50, 150),
  patience: 20,
  async keep({ disk }, { task, attempt, reduces }, buckets) {
    // Write a file for every reduce task, even an empty one, so that a missing file means data
    // loss.
    for (let reduce = 0; reduce < reduces; reduce++) {
      const name = intermediateName(task, attempt, reduce);
      disk.write(name, encode(buckets.get(reduce) ?? []));
      await disk.fsync(name);
    }
  },
  async fetch(env, holder, args) {
    for (let n = 0; n < MAX_FETCH_ATTEMPTS; n++) {
      const reply = (await holder.call('fetch', args)) as FetchReply | undefined;
      if (reply?.contents !== undefined || reply?.gone !== undefined) return reply;
      await env.sleep(env.random.between(20, 100));
    }
    return undefined;
  },
  async commit({ files }, temporary, final, content) {
    await files.write(temporary, content);
    await files.commit(temporary, final);
  },
};
