import { z } from 'zod';
import type { KvClerk, KvLayers } from '../../kvsrv/index.ts';
import { defineScenario, type Scenario } from '../../harness/define/scenario.ts';
import type { Tester } from '../../harness/define/tester.ts';
import { rulesField } from '../../harness/define/params.ts';
import { stricter } from '../stricter.ts';
import { ClerkGuard } from './clerk-guard.ts';
import { addServer, kvLayers, SERVER } from './cluster.ts';

/** The number of puts before the first measurement, which excludes one-time costs from it. */
const WARM_UP = 5000;

/**
 * The value of every put. It is large, so that a server that stores values per client stands out.
 */
const VALUE = 'x'.repeat(1000);

function memoryScenario(
  name: string,
  test: string,
  clerks: number,
  bytesPerClerk: number,
  rounds: number,
): Scenario {
  return defineScenario({
    name,
    test,
    stricter,
    description: `${clerks} clerks put once each; the heap may grow by ${bytesPerClerk} B each`,
    params: z.object({
      rules: rulesField,
      clerks: z.int().min(1).default(clerks).describe('number of clerks'),
      bytesPerClerk: z
        .int()
        .min(1)
        .default(bytesPerClerk)
        .describe('maximum heap growth per clerk, in bytes'),
      // The number of measurements. The heap varies by about 10 kB for other reasons, such as
      // compiled code. A per-client leak would show in every round, so one round within the bound
      // is enough to pass.
      rounds: z
        .int()
        .min(1)
        .default(rounds)
        .describe('number of rounds; at least one must stay within the limit'),
    }),
    layers: kvLayers,
    once: true,
    // With the simulated latency, this many puts take about as long as the official time limit.
    maxSimMs: 600_000,
    probes: [{ name: 'the heap was measured', within: 1 }],
    setup(t) {
      addServer(t);
      // As in the course's tester, all clerks share a process, so only the server grows.
      t.addClient('c0', async (env) => {
        // The clerks take turns and share one guard, so that guards add no memory per clerk.
        const guard = new ClerkGuard(t, env);
        const server = guard.peer(env.peer(SERVER));
        const clerksOf = (count: number): KvClerk[] =>
          Array.from({ length: count }, () => t.layers(env).makeKvClerk(env, server));
        let version = await putOnceEach(t, guard, clerksOf(WARM_UP), 0);
        let least = Infinity;
        for (let round = 0; round < t.params.rounds; round++) {
          const clerks = clerksOf(t.params.clerks);
          // Stop measuring once a round has passed, because a full garbage collection is slow.
          const isOpen = least > t.params.bytesPerClerk;
          const before = isOpen ? t.heapBytes() : undefined;
          version = await putOnceEach(t, guard, clerks, version);
          const after = isOpen ? t.heapBytes() : undefined;
          // The measurement must not affect the rest of the run.
          if (before === undefined || after === undefined) continue;
          t.probe('the heap was measured');
          least = Math.min(least, Math.max(0, (after - before) / clerks.length));
        }
        if (least === Infinity) return;
        t.count('heap bytes per clerk', Math.round(least));
        t.expectWithin('no state per client', least <= t.params.bytesPerClerk, () => ({
          kind: `the heap grew by ${least.toFixed(1)} bytes per clerk`,
          message:
            `the heap grew by ${least.toFixed(1)} bytes per clerk, but the limit ` +
            `is ${t.params.bytesPerClerk}`,
        }));
      });
    },
  });
}

/** Makes each clerk put once, starting at `version`. Returns the version after the last put. */
async function putOnceEach<P>(
  t: Tester<P, KvLayers>,
  guard: ClerkGuard,
  clerks: readonly KvClerk[],
  version: number,
): Promise<number> {
  for (const [i, clerk] of clerks.entries()) {
    const err = await guard.clerk(clerk).put('k', VALUE, version + i);
    t.expect('every put succeeds', err === 'OK', () => `put ${i} answered "${err}"`);
  }
  t.count('puts', clerks.length);
  return version + clerks.length;
}

const TEST = 'TestMemPutManyClientsReliable';

/** The test of 2026, which limits only the server's memory. */
export const memory: Scenario = memoryScenario('kv/memory-many-clerks', TEST, 20_000, 10, 3);

/** The test of 2025, which limits the memory of the whole process, including the clerks. */
export const memory2025: Scenario = memoryScenario(
  'kv/memory-many-clerks-2025',
  `${TEST}2025`,
  100_000,
  200,
  1,
);
