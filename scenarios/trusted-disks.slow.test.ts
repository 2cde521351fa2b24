import { expect, test } from 'vitest';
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
