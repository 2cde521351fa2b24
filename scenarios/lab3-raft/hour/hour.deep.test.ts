import { expect, test } from 'vitest';
import { raftOf, raftPorts, type RaftPorts, raftRules } from '../../../raft/index.ts';
import type { JsonObject } from '../../../framework/definitions/define/plan.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { collectedHeapBytes } from '../../../framework/harness/run/node-heap.ts';
import { runPlan } from '../../../framework/harness/run/run-plan.ts';
import { hour } from './hour.ts';

/** Runs the scenario with heap measurement enabled, as the CLI does. */
async function measured(seed: string, params: JsonObject, layers?: object): Promise<RunResult> {
  const { result } = await runPlan(hour, makePlan(hour, seed, { params }), {
    host: nodeHost(),
    implementation: { name: 'this test', evaluate: () => layers ?? {} },
    heapBytes: collectedHeapBytes,
  });
  return result;
}

// These seeds cover all network and disk profiles of the scenario.
test.each(['1', '2', '3', '4', '5', '6'])(
  'an hour, seed %s',
  { timeout: 600_000 },
  async (seed) => {
    const startedAt = performance.now();
    const result = await measured(seed, {});
    const seconds = (performance.now() - startedAt) / 1000;
    const { operations, events, activity } = result;
    process.stdout.write(
      `seed ${seed}: ${operations} operations, ${events} events in ${seconds.toFixed(1)} s\n` +
        `  ${JSON.stringify(activity)}\n`,
    );

    expect(result.reason).toBeUndefined();
    expect(operations).toBeGreaterThan(300_000);
    expect(activity['heap bytes per operation']).toBeGreaterThan(100);
  },
);

test('the heap check catches a Raft that retains applied entries', async () => {
  const kept: unknown[] = [];
  const apply: RaftPorts['apply'] = (env, hand, message) => {
    // Leak an array per applied entry. Over five servers, this adds up to more than twice the
    // allowed heap growth.
    kept.push(Array.from({ length: 100 }, () => message.index));
    raftPorts.apply(env, hand, message);
  };
  const layers = { makeRaft: raftOf({ rules: raftRules, ports: { ...raftPorts, apply } }) };
  const result = await measured('1', { minutes: 10 }, layers);

  expect(result.checkTitle).toBe('memory use does not grow with the number of operations');
  expect(kept.length).toBeGreaterThan(0);
});
