import { z } from 'zod';
import type { KvClerk, ReplicatedKvLayers } from '../../../kvsrv/index.ts';
import { defineScenario, type Scenario } from '../../../harness/define/scenario.ts';
import type { Tester } from '../../../harness/define/tester.ts';
import { addClerk, addKvServers, replicatedKvLayers } from '../cluster.ts';

/** Puts between two measurements, and so many before the first. */
const PUTS = 2000;
/** The heap moves for reasons of its own; what is left of each request grows in every round. */
const ROUNDS = 3;
/**
 * What judges the run keeps some 100 bytes of each request; an entry in a map of one server takes
 * hundreds.
 */
const MOST_BYTES = 250;

/**
 * Finds what a request leaves in the memory of servers, say in a map of those who wait for an
 * answer. Snapshots bound the log, so that nothing has to grow.
 */
export const kvMemory: Scenario = defineScenario({
  name: 'kvraft/memory',
  description: 'one client puts thousands of times under one key: the heap does not grow',
  params: z.object({}),
  layers: replicatedKvLayers,
  once: true,
  maxSimMs: 600_000,
  probes: [{ name: 'the heap was measured', within: 1 }],
  plan: () => ({ profile: 'lab-reliable' }),
  setup(t) {
    const replicas = addKvServers(t, { servers: 3, maxRaftState: 1000, view: false });
    t.addClient('c0', async (env) => {
      const clerk = addClerk(t, env, replicas.ids);
      await put(clerk, 0);
      let least = Infinity;
      for (let round = 1; round <= ROUNDS; round++) {
        const before = t.heapBytes();
        await put(clerk, round * PUTS);
        const after = t.heapBytes();
        // What is measured must not change the course of the run.
        if (before === undefined || after === undefined) continue;
        t.probe('the heap was measured');
        least = Math.min(least, Math.max(0, (after - before) / PUTS));
      }
      if (least !== Infinity) judge(t, least);
    });
  },
});

async function put(clerk: KvClerk, version: number): Promise<void> {
  for (let i = 0; i < PUTS; i++) await clerk.put('k', 'v', version + i);
}

function judge(t: Tester<unknown, ReplicatedKvLayers>, bytes: number): void {
  t.count('heap bytes per put', Math.round(bytes));
  t.expectWithin('a request leaves no memory behind', bytes <= MOST_BYTES, () => {
    return `the heap grew by ${bytes.toFixed(0)} bytes per put`;
  });
}
