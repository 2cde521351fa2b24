/** A property of three to five calls for each lab, which knows nothing of any bug. */
import assert from 'node:assert/strict';
import { withCluster, type ClusterOptions } from './labs.ts';

export type Lab = 'mapreduce' | 'kv' | 'raft' | 'kvraft' | 'shardkv';

export const BODIES: Readonly<Record<Lab, (options: ClusterOptions) => Promise<void>>> = {
  mapreduce: (options) =>
    withCluster('mapreduce', options, async (cluster) => {
      const job = cluster.run(['a b', 'b c', 'c a b']);
      await cluster.sleep(200);
      cluster.restart('w0');
      assert.deepEqual(await job, { a: '2', b: '3', c: '2' });
    }),
  kv: (options) =>
    withCluster('kv', options, async (cluster) => {
      const client = cluster.client();
      await client.put('k', 'v', 0);
      cluster.restart('server');
      assert.equal((await client.get('k')).value, 'v');
    }),
  raft: (options) =>
    withCluster('raft', options, async (cluster) => {
      const first = await cluster.submit('first');
      cluster.restart(cluster.servers);
      assert.ok((await cluster.submit('second')) > first);
    }),
  kvraft: (options) =>
    withCluster('kvraft', options, async (cluster) => {
      const client = cluster.client();
      await client.put('k', 'v', 0);
      cluster.crash(await cluster.leader());
      assert.equal((await client.get('k')).value, 'v');
    }),
  shardkv: (options) =>
    withCluster('shardkv', options, async (cluster) => {
      const client = cluster.client();
      await client.put('k', 'v', 0);
      await cluster.join(2);
      await cluster.leave(1);
      assert.equal((await client.get('k')).value, 'v');
    }),
};
