import { z } from 'zod';
import type { KvClerk, ReplicatedKvLayers } from '../../../kvsrv/index.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import { storedBytes } from '../../../framework/authoring/workload/growth.ts';
import { addClerk, addKvServers, replicatedKvLayers } from '../cluster.ts';
import { GROWTH_CHECK } from './growth.ts';

/** Number of puts in the warm-up and between two heap measurements. */
const PUTS = 2000;
/**
 * The length of each value. The size of the heap is not deterministic, so a leak must be far above
 * the limit. With long values, a leak that retains each request is about twice the limit.
 */
const VALUE_BYTES = 1000;
/**
 * Number of times that heap growth is measured. The smallest result is used, because a real leak
 * appears in every measurement and noise does not.
 */
const ROUNDS = 3;
/**
 * Heap growth allowed per put. The checks themselves retain about 100 bytes per request, while a
 * leaked map entry on a server takes several hundred.
 */
const MAX_BYTES_PER_PUT = 250;
/** Ends the run early if the servers store their history, which would make it take minutes. */
const MAX_STORED_BYTES = 500 * VALUE_BYTES;
/** Speed is not tested here, so a put may wait for two heartbeats. */
const MAX_MS_PER_PUT = 250;

/**
 * Detects per-request memory leaks on the servers, for example in a map of waiting requests.
 * Snapshots bound the log, so a correct server's memory does not grow.
 */
export const kvMemory: Scenario = defineScenario({
  name: 'kvraft/memory',
  description: 'one client puts to one key thousands of times; the heap must not grow',
  params: z.object({}),
  layers: replicatedKvLayers,
  once: true,
  maxSimMs: (ROUNDS + 1) * PUTS * MAX_MS_PER_PUT,
  probes: [{ name: 'the heap was measured', within: 1 }],
  plan: () => ({ profile: 'lab-reliable' }),
  setup(t) {
    const replicas = addKvServers(t, { servers: 3, maxRaftState: 10 * VALUE_BYTES, view: false });
    t.addClient('c0', async (env) => {
      const clerk = addClerk(t, env, replicas.ids);
      await put(t, clerk, 0);
      let least = Infinity;
      for (let round = 1; round <= ROUNDS; round++) {
        const before = t.heapBytes();
        await put(t, clerk, round * PUTS);
        const after = t.heapBytes();
        // The heap cannot always be measured. Continue with the puts anyway, so that the run has
        // the same events in both cases.
        if (before === undefined || after === undefined) continue;
        t.probe('the heap was measured');
        least = Math.min(least, Math.max(0, (after - before) / PUTS));
      }
      if (least !== Infinity) judge(t, least);
    });
  },
});

async function put(t: Tester<unknown, unknown>, clerk: KvClerk, first: number): Promise<void> {
  for (let version = first; version < first + PUTS; version++) {
    await clerk.put('k', `${version}`.padEnd(VALUE_BYTES, '.'), version);
    const bytes = storedBytes(t, 's0');
    t.expectWithin(GROWTH_CHECK, bytes <= MAX_STORED_BYTES, () => ({
      subject: { node: 's0', key: 'k' },
      kind: 'the stored bytes exceed the limit',
      message:
        `s0 stores ${bytes} bytes after ${version + 1} puts of ${VALUE_BYTES} bytes to one key; ` +
        `the limit is ${MAX_STORED_BYTES}`,
    }));
  }
}

function judge(t: Tester<unknown, ReplicatedKvLayers>, bytes: number): void {
  t.count('heap bytes per put', Math.round(bytes));
  t.expectWithin(
    'memory use does not grow with the number of requests',
    bytes <= MAX_BYTES_PER_PUT,
    () => ({
      subject: { node: 's0' },
      kind: `the heap grew by ${bytes.toFixed(0)} bytes per put`,
      message:
        `the heap grew by ${bytes.toFixed(0)} bytes per put, ` +
        `but the limit is ${MAX_BYTES_PER_PUT}`,
    }),
  );
}
