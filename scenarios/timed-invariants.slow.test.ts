/** Tests the shrinking and the regressions of a user's invariants, with and without a time. */
import { expect, test } from 'vitest';
import { operationInvariant } from '../framework/authoring/core.ts';
import { addInvariants } from '../framework/definitions/define/add-invariants.ts';
import type { Plan } from '../framework/definitions/define/plan.ts';
import type { Scenario } from '../framework/definitions/define/scenario.ts';
import { searchNearby } from '../framework/harness/regression/internal/nearby-plans.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { runPlan } from '../framework/harness/run/run-plan.ts';
import { shrink } from '../framework/harness/testing/shrink.ts';
import { clerkPorts, clerkRules, kvClerk, kvInvariant } from '../kvsrv/index.ts';
import { raftInvariant } from '../raft/index.ts';
import type { LabInvariant } from '../sim/index.ts';
import { registry, runExperiment } from './testing/run-experiment.ts';

const host = nodeHost();
const OUTAGE = { clients: 2, rate: 10, time: '4s', loss: 0, crash: 'server@1s..2s' };

const fast = operationInvariant('fast', ({ operation: op }) => op.returnMs - op.callMs <= 1300);

const busy = kvInvariant('busy', ({ node, memory, timeMs }) => {
  const writes = [...node.entries.values()].reduce((sum, { version }) => sum + version, 0);
  if (writes !== memory.get('writes')) memory.set('writes', writes).set('changed', timeMs);
  return timeMs > 3000 || timeMs - Number(memory.get('changed')) <= 1800;
});

function checked(lab: string, ...invariants: LabInvariant[]): Scenario {
  return addInvariants(registry.scenario(lab), invariants);
}

/** Returns the options of a run whose clerks pause for this long before they retry. */
function pausing(ms: number): Parameters<typeof runPlan>[2] {
  const ports: typeof clerkPorts = { ...clerkPorts, pause: (env) => env.sleep(ms) };
  const layers = { makeKvClerk: kvClerk(clerkRules, ports) };
  return { host, implementation: { name: 'clerk', evaluate: () => layers } };
}

test.each([fast, busy])('a shrunk failure of $name passes after a fix', async (invariant) => {
  const scenario = checked('kv', invariant);
  const { plan } = await runExperiment(scenario, OUTAGE);
  const shrunk = (await shrink(scenario, plan, pausing(2500)))!.plan;

  expect([shrunk.faults, shrunk.params]).toEqual([plan.faults, plan.params]);
  expect(shrunk.clients.flatMap(({ intents }) => intents).length).toBeLessThan(40);
  expect((await runPlan(scenario, shrunk, pausing(2500))).result.check).toBe(invariant.name);
  expect((await runPlan(scenario, shrunk, pausing(20))).result.verdict).toBe('pass');
});

test('the variations of a regression do not stretch an outage beyond a time limit', async () => {
  const scenario = checked('kv', fast);
  const { plan } = await runExperiment(scenario, OUTAGE);
  const checks: unknown[] = [];
  let held = 0;
  const { tried, found } = await searchNearby({
    plan: { ...plan, invariant: fast.name },
    expected: { verdict: 'violation', signature: 'fast' },
    count: 20,
    limits: undefined,
    async run(nearby) {
      const run = await runPlan(scenario, nearby, { host });
      checks.push(...[run.result.check ?? []].flat());
      if (run.result.heldInvariants?.includes(fast.name) === true) held++;
      return run;
    },
  });

  // After the outage that was too long, only the variations that keep the faults have the check.
  expect([found, checks]).toEqual([undefined, ['fast']]);
  expect(tried).toBe(held);
});

test('an invariant without a time is shrunk further, but in the same cluster', async () => {
  const empty = raftInvariant('empty', ({ node }) => node.lastIndex === 0);
  const { plan } = await runExperiment('raft', { servers: 5, clients: 1, rate: 2, time: '2s' });
  const shrunk = (await shrink(checked('raft', empty), plan, { host }))!.plan;

  expect(shrunk.params['servers']).toBe(5);
  expect(shrunk.profile).not.toBe(plan.profile);
});

test('a shrunk run of another failure leaves out the time limits, and says so', async () => {
  const failing = (isBroken: boolean): Scenario => ({
    ...checked('kv', fast),
    async run(t, cluster) {
      await registry.scenario('kv').run(t, cluster);
      t.expect('the run is correct', !isBroken);
    },
  });
  const { plan } = await runExperiment(failing(true), { ...OUTAGE, time: '3s', rate: 2 });
  const shrunk: Plan = (await shrink(failing(true), plan, { host }))!.plan;
  const { result } = await runPlan(failing(false), shrunk, { host, hasOverview: true });

  expect(shrunk.unusedInvariants).toEqual(['fast']);
  expect(result.unchecked).toContainEqual(expect.stringMatching(/"fast" .*saved without it/));
  // An empty list would make the fixed regression vacuous.
  expect(result.heldInvariants).toBeUndefined();
});
