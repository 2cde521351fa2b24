import { expect, test } from 'vitest';
import { PlanLimiter } from '../framework/definitions/define/tolerance.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { runPlan } from '../framework/harness/run/run-plan.ts';
import type { FaultAction } from '../sim/index.ts';
import { registry } from './testing/caught.ts';

const WHEN = { id: 'fault', atMs: 1000, untilMs: 1100 };
const FAULTS = {
  wipe: (node: string): FaultAction => ({ ...WHEN, kind: 'crash', node, wipe: true }),
  rot: (node: string): FaultAction => ({ ...WHEN, kind: 'bit-rot', node, ppm: 1_000_000 }),
};

test.each([
  ['raft/basic-agree', 'wipe', 's0', ['wiped disk']],
  ['raft/basic-agree', 'rot', 's0', ['damaged disk']],
  ['raft/stale-disk', 'rot', 's0', []],
  ['kv/chaos', 'rot', 'c0', []],
  ['mapreduce/chaos-local', 'wipe', 'w0', []],
  ['mapreduce/chaos-shared', 'wipe', 'w0', ['wiped disk']],
] as const)('in %s, a %s of %s breaks the assumptions %j', async (name, fault, node, broken) => {
  const scenario = registry.scenario(name);
  const plan = { ...makePlan(scenario, '1'), faults: [FAULTS[fault](node)], isEdited: true };
  const { limits } = await runPlan(scenario, plan, { host: nodeHost() });

  expect(limits!.broken).toEqual(broken);
});

test('a plan that is derived from an edited one may wipe no further disk', async () => {
  const scenario = registry.scenario('kv/chaos');
  const plan = { ...makePlan(scenario, '1'), faults: [], isEdited: true };
  const { limits } = await runPlan(scenario, plan, { host: nodeHost() });
  const limiter = new PlanLimiter(limits!, plan);
  const crash = { ...WHEN, kind: 'crash', node: 'server' } as const;

  expect(limiter.allows({ ...plan, faults: [crash] })).toBe(true);
  expect(limiter.allows({ ...plan, faults: [FAULTS.wipe('server')] })).toBe(false);
});
