/** A short property for each lab, which makes concurrent calls and knows nothing of any bug. */
import assert from 'node:assert/strict';
import {
  withCluster,
  type ClusterOptions,
  type KvClient,
  type LabOptions,
} from '../testing/labs.ts';

/** @param rounds the number of times that each client repeats its calls */
type Body = (options: ClusterOptions, rounds: number) => Promise<unknown>;

const times = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

/** Chooses an option by the generated seed, as fast-check would with an arbitrary of its own. */
function oneOf<const T>({ seed }: ClusterOptions, digit: number, ...choices: [T, T]): T {
  return choices[(Number(seed) >> digit) & 1]!;
}

const raftOptions = (options: ClusterOptions): ClusterOptions & LabOptions['raft'] => ({
  ...options,
  servers: oneOf(options, 0, 3, 5),
  // Only the reference Raft can write its own files.
  storage: options.implementation ? 'persister' : oneOf(options, 1, 'persister', 'disk'),
});

async function increment(client: KvClient, rounds: number): Promise<void> {
  for (const i of times(rounds)) {
    const key = `k${i % 3}`;
    await client.put(key, `${client.id} ${i}`, (await client.get(key)).version);
  }
}

export const BODIES: Readonly<Record<'mapreduce' | 'kv' | 'raft' | 'kvraft' | 'shardkv', Body>> = {
  mapreduce: (options, rounds) =>
    withCluster(
      'mapreduce',
      { ...options, intermediate: oneOf(options, 0, 'local', 'shared') },
      async (cluster) => {
        const files = times(rounds).map((i) => [`file ${i}`, 'a b c a']);
        const counts = await cluster.run(Object.fromEntries(files) as Record<string, string>);
        assert.deepEqual(counts, { a: `${2 * rounds}`, b: `${rounds}`, c: `${rounds}` });
      },
    ),
  kv: (options, rounds) =>
    withCluster('kv', { ...options, clients: 3 }, ({ clients }) =>
      Promise.all(
        clients.map(async (client) => {
          const lock = client.lock('lock');
          for (const _ of times(rounds / 2)) {
            await lock.acquire();
            await increment(client, 1);
            await lock.release();
            await increment(client, 1);
          }
        }),
      ),
    ),
  raft: (options, rounds) =>
    withCluster('raft', { ...raftOptions(options), snapshotEvery: 5 }, (cluster) =>
      Promise.all(
        times(3).map(async (client) => {
          for (const i of times(2 * rounds)) await cluster.submit(`${client} ${i}`);
        }),
      ),
    ),
  kvraft: (options, rounds) =>
    withCluster('kvraft', { ...options, clients: 3, maxRaftState: 1000 }, ({ clients }) =>
      Promise.all(clients.map((client) => increment(client, rounds))),
    ),
  shardkv: (options, rounds) =>
    withCluster('shardkv', { ...options, clients: 3, maxRaftState: 1000 }, async (cluster) => {
      const work = Promise.all(cluster.clients.map((client) => increment(client, rounds)));
      await Promise.all([work, cluster.join(2).then(() => cluster.leave(1))]);
      await increment(cluster.clients[0]!, 3);
    }),
};
