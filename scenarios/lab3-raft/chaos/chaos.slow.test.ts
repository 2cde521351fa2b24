import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { defineScenario } from '../../../framework/definitions/define/scenario.ts';
import { raftOf, raftPorts, raftRules } from '../../../raft/index.ts';
import { runScenario } from '../../../tools/testing/run/run-scenario.ts';
import { Official } from '../assertions.ts';
import { agreeOnAll, raftChaos } from './chaos.ts';
import { wrongClocks } from './all-faults.ts';
import { raftHunt } from './shifting-majority.ts';
import { Waiter } from './waiter.ts';
import { Cluster, raftLayers } from '../cluster.ts';
import { forSomeSeed } from '../../testing/some-seed.ts';

const applied = (cluster: Cluster): number[] =>
  [...cluster.ids.keys()].map((i) => cluster.server(i)?.service.lastApplied ?? 0);

/** Waits until exactly one server has applied `index`, and returns that server. */
async function firstToApply(cluster: Cluster, index: number): Promise<number> {
  while (Math.max(...applied(cluster)) < index) await cluster.t.sleep(1);
  expect(applied(cluster).filter((each) => each >= index)).toHaveLength(1);
  return applied(cluster).findIndex((each) => each >= index);
}

test('a new command is sent if the leader crashes before all apply the last one', async () => {
  const ends: { readonly took: number; readonly commands: readonly string[] }[] = [];
  const scenario = defineScenario({
    name: 'test/agree-on-all',
    description: 'a leader is cut off between its commit and its next heartbeat',
    params: z.object({}),
    layers: raftLayers,
    plan: () => ({ profile: 'lab-reliable-long-delays' }),
    setup: (t) => new Cluster(t, { servers: 3 }),
    async run(t, cluster) {
      const last = await new Official(cluster).one('first', 3, true);
      const begunAt = t.world.now();
      const agreed = agreeOnAll(new Waiter(cluster));
      // Crash the leader before the followers learn of its commit. The next leader cannot commit
      // the entry by itself, because it is from an earlier term (§5.4.2).
      const leader = await firstToApply(cluster, last + 1);
      cluster.crash(leader);
      await t.sleep(1000);
      cluster.restart(leader);
      await agreed;
      expect(new Set(applied(cluster)).size).toBe(1);
      ends.push({ took: t.world.now() - begunAt, commands: cluster.chosen.commands });
    },
  });
  const { result } = await runScenario(scenario, 1);

  expect(result).toMatchObject({ verdict: 'pass', activity: { leaders: 2 } });
  expect(ends).toHaveLength(1);
  expect(ends[0]!.commands).toEqual(['', '"first"', '"the end"', '"the end"']);
  // `agreeOnAll` must have waited for its 4 s timeout before it submitted "the end" again.
  expect(ends[0]!.took).toBeGreaterThan(4000);
});

describe('clients of a chaos scenario', () => {
  const scenario = raftChaos(3);

  test.each([
    { params: { thinkMs: 5000 } },
    { params: { thinkMs: 3_600_000, operations: 3 } },
    { params: { operations: 300 } },
  ])('clients finish in time regardless of their workload: $params', async ({ params }) => {
    for (const seed of [1, 2, 3]) {
      const { verdict, reason } = (await runScenario(scenario, seed, { params })).result;

      expect([verdict, reason]).toEqual(['pass', undefined]);
    }
  });

  test('a convergence timeout names the clients that have not finished', async () => {
    const { result } = await runScenario(scenario, 1, {
      params: { chaosMs: 1000, convergeMs: 1, thinkMs: 0, operations: 500 },
    });

    expect(result).toMatchObject({
      checkTitle: 'all servers apply the same log after the faults have ended',
    });
    expect(result.reason).toMatch(
      /^1 ms after healing .* different indexes: s0 \d+, s1 \d+, s2 \d+; not finished: c\d/,
    );
  });
});

test("the adversary injects no fault after healing if the tester's clock is fast", async () => {
  const { result } = await runScenario(raftHunt(5), 4, { clocks: 'ntp' });

  expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
});

test('clocks that are set back stop a timer on the time of day', () =>
  forSomeSeed(3, async (seed) => {
    const ports: typeof raftPorts = { ...raftPorts, elapsedMs: (env) => env.now() };
    const layers = { makeRaft: raftOf({ rules: raftRules, ports }) };
    const { result } = await runScenario(wrongClocks, seed, { layers });

    expect(result.checkTitle).toBe('all servers apply the same log after the faults have ended');
  }));
