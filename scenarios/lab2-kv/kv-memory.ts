import { z } from 'zod';
import type { KvClerk, KvLayers } from '../../kvsrv/index.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { rulesField } from '../../framework/definitions/define/params.ts';
import { stricter } from '../stricter.ts';
import { ClerkGuard } from './clerk-guard.ts';
import { addServer, kvLayers, SERVER } from './cluster.ts';
import { MAX_OPERATIONS } from '../../framework/definitions/define/experiment-support.ts';

/**
 * The number of puts before the heap is first measured, so that one-time allocations do not count.
 */
const WARM_UP = 5000;

/**
 * The value of every put. It is large, so that a server that stores values per client stands out.
 */
const VALUE = 'x'.repeat(1000);

/**
 * The heap size varies by about 10 kB for unrelated reasons, such as newly compiled code, so it is
 * measured in several rounds. A per-client leak would show in every round, so the test passes if
 * any round stays within the limit.
 */
function roundsField(rounds: number): z.ZodDefault<z.ZodInt> {
  const description = 'number of heap measurements; at least one must stay within bytesPerClerk';
  return z.int().min(1).default(rounds).describe(description);
}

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
    description: `${clerks} clerks put once each; the heap may grow ${bytesPerClerk} B per clerk`,
    params: z.object({
      rules: rulesField,
      clerks: z.int().min(1).max(MAX_OPERATIONS).default(clerks).describe('number of clerks'),
      bytesPerClerk: z
        .int()
        .min(1)
        .default(bytesPerClerk)
        .describe('maximum heap growth per clerk, in bytes'),
      rounds: roundsField(rounds),
    }),
    layers: kvLayers,
    once: true,
    // Raise the limit on virtual time. With the simulated network latency, the puts alone take
    // about as long as the course's tests allow.
    maxSimMs: 600_000,
    probes: [{ name: 'the heap was measured', within: 1 }],
    setup(t) {
      addServer(t);
      // Run all clerks on one node, as the course's tester does. The simulator then needs no memory
      // per clerk, so heap growth comes from the server.
      t.addClient('c0', async (env) => {
        // The clerks run one at a time, so they can share one `ClerkGuard`. One guard per clerk
        // would add to the measured heap growth.
        const guard = new ClerkGuard(t, env);
        const server = guard.peer(env.peer(SERVER));
        const clerksOf = (count: number): KvClerk[] =>
          Array.from({ length: count }, () => t.layers(env).makeKvClerk(env, server));
        let version = await putOnceEach(t, guard, clerksOf(WARM_UP), 0);
        let least = Infinity;
        for (let round = 0; round < t.params.rounds; round++) {
          const clerks = clerksOf(t.params.clerks);
          // Stop measuring once a round has stayed within the limit, because each measurement needs
          // a slow, full garbage collection.
          const isOpen = least > t.params.bytesPerClerk;
          const before = isOpen ? t.heapBytes() : undefined;
          version = await putOnceEach(t, guard, clerks, version);
          const after = isOpen ? t.heapBytes() : undefined;
          // The heap size may be unavailable. The puts above run regardless, so that the simulated
          // events never depend on a measurement.
          if (before === undefined || after === undefined) continue;
          t.probe('the heap was measured');
          least = Math.min(least, Math.max(0, (after - before) / clerks.length));
        }
        if (least === Infinity) return;
        t.count('heap bytes per clerk', Math.round(least));
        const isSmall = least <= t.params.bytesPerClerk;
        t.expectWithin('the server stores no state per client', isSmall, () => ({
          subject: { node: 'server' },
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
    t.expect('every put succeeds', err === 'OK', () => ({
      kind: `put ${i} answered "${err}"`,
      message: `the put of clerk ${i} returned ${err}; expected OK`,
    }));
  }
  t.count('puts', clerks.length);
  return version + clerks.length;
}

const TEST = 'TestMemPutManyClientsReliable';

/** The course's memory test of 2026, which limits only the server's memory. */
export const memory: Scenario = memoryScenario('kv/memory-many-clerks', TEST, 20_000, 10, 3);

/** The course's memory test of 2025, which limits the memory of both the server and the clerks. */
export const memory2025: Scenario = memoryScenario(
  'kv/memory-many-clerks-2025',
  `${TEST}2025`,
  100_000,
  200,
  1,
);
