import { expect, test } from 'vitest';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';
import { makeRaft, type MakeRaft, raftOf, raftPorts, raftRules } from '../../raft/index.ts';
import { registry } from '../testing/caught.ts';

// Version 0.4.0 printed these digests for `run <scenario> --seed 2 --clocks ntp`.
test.each([
  ['raft/chaos-3', 'f3d722514d36003c'],
  ['raft/hunt-5', 'c77f7172603ffdff'],
  ['raft/everything-5', 'f556a7f6ba35c19e'],
  ['kvraft/chaos-3', 'cc2fee9c8f320a7d'],
  ['shardkv/chaos-3', '97bc90a90d125530'],
])('a plan of %s without `polls` and `persister` runs as in 0.4.0', async (name, digest) => {
  const scenario = registry.scenario(name);
  const plan = makePlan(scenario, '2', {
    clocks: 'ntp',
    params: { ...scenario.formerDefaults, heartbeatMs: 100 },
  });
  const { polls: _polls, persister: _persister, ...params } = plan.params;
  const stored = { ...plan, faultlab: '0.4.0', params, fastSaves: undefined };
  const { result } = await runPlan(scenario, stored, { host: nodeHost() });

  expect(result).toMatchObject({ verdict: 'pass', digest });
});

// Version 0.14.0 printed this digest for `run raft/fail-agree --seed 1 --hardware cluster-2004`.
test('a stored plan keeps how Raft sends and saves, also through a wrapper', async () => {
  const scenario = registry.scenario('raft/fail-agree');
  const plan = { ...makePlan(scenario, '1', { hardware: 'cluster-2004' }), faultlab: '0.14.0' };
  const wrapper: MakeRaft = (...args) => makeRaft(...args);
  const implementation = {
    name: 'wrapper',
    evaluate: () => ({ makeRaft: Object.assign(wrapper, { isSynchronous: true }) }),
  };
  const { result } = await runPlan(scenario, plan, { host: nodeHost(), implementation });

  expect(result).toMatchObject({ verdict: 'pass', digest: '9cfa639fef396516' });
});

test('a stored plan runs a Raft whose ports have private fields', async () => {
  class OwnPorts {
    readonly #maxMs = 800;
    napMs(leftMs: number): number {
      return Math.min(leftMs, this.#maxMs);
    }
  }
  const { napMs: _, ...others } = raftPorts;
  const layers = {
    makeRaft: raftOf({ rules: raftRules, ports: Object.assign(new OwnPorts(), others) }),
  };
  const scenario = registry.scenario('raft/basic-agree');
  const plan = { ...makePlan(scenario, '1'), faultlab: '0.14.0' };
  const implementation = { name: 'own ports', evaluate: () => layers };
  const { result } = await runPlan(scenario, plan, { host: nodeHost(), implementation });

  expect(result.reason).toBeUndefined();
});
