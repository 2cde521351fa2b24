/** Tests that the settings of labs 4 and 5 are printed, have their effect, or are rejected. */
import { describe, expect, test } from 'vitest';
import { makeReplicatedKvClerk, type MakeReplicatedKvClerk } from '../../kvsrv/index.ts';
import { makeRaft, type MakeRaft } from '../../raft/index.ts';
import { makeGroupClerk, type MakeGroupClerk } from '../../shardkv/index.ts';
import { runExperiment } from '../testing/run-experiment.ts';

/** Layers that hide the reference's parts, as a user's code does. */
const layers = {
  makeRaft: ((...args) => makeRaft(...args)) as MakeRaft,
  makeReplicatedKvClerk: ((...args) => makeReplicatedKvClerk(...args)) as MakeReplicatedKvClerk,
  makeGroupClerk: ((...args) => makeGroupClerk(...args)) as MakeGroupClerk,
};

describe.each([
  ['kvraft', {}],
  ['shardkv', { groups: 1 }],
])('%s', (lab, size) => {
  test("the clerk's timeout decides the outage after a leader is cut off", async () => {
    const params = { ...size, electionMs: '100..200', heartbeatMs: 30, clerkTimeoutMs: 350 };
    const options = { servers: 3, time: '2s', rate: 20, partition: 'leader@1s', params };

    const { result, overview } = await runExperiment(lab, options);

    expect(result.settings).toMatchObject({ clerkTimeoutMs: 350 });
    expect(overview!.service!.longestOutageMs).toBeLessThan(400);
  });

  test('with either storage, concurrent requests share their writes to a slow disk', async () => {
    const throughput = async (storage: string): Promise<number> => {
      const params = { ...size, storage, maxRaftState: -1 };
      const load = { servers: 3, clients: 30, time: '2s', rate: 300, loss: 0 };
      const { result } = await runExperiment(lab, { ...load, hardware: 'cluster-2004', params });
      expect(result.verdict).toBe('pass');
      return result.measured!.throughput;
    };

    // With one write per request, this disk would serve fewer than 150 requests per second.
    for (const storage of ['disk', 'persister'])
      expect(await throughput(storage)).toBeGreaterThan(270);
  });

  test.each([
    [{ clerkTimeoutMs: 300 }, 'clerkTimeoutMs applies only to the reference clerk'],
    [{ storage: 'disk' }, 'storage=disk needs a Raft that writes its own files'],
  ])('%j is rejected for code that cannot obey it', async (params, message) => {
    await expect(runExperiment(lab, { layers, params })).rejects.toThrow(message);
  });
});
