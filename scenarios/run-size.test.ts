import { expect, test } from 'vitest';
import type { JsonObject } from '../framework/definitions/define/plan.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { runPlan } from '../framework/harness/run/run-plan.ts';
import { checkRunSize } from '../framework/harness/run/internal/run-size.ts';
import { registry } from './testing/run-experiment.ts';

test.each<[string, JsonObject, RegExp]>([
  ['kv/chaos', { operations: 1e9 }, /operations=1000000000.*lower clients or operations/],
  ['kv/chaos', { clients: 100, operations: 4001 }, /at most 400000 operations/],
  ['kv/chaos', { keys: 1e9 }, /keys/],
  ['lock/chaos', { rounds: 1e9 }, /rounds=1000000000/],
  ['mapreduce/chaos-shared', { files: 1000, words: 1e6 }, /lower words or files/],
])('%s refuses %j', async (name, params, message) => {
  const scenario = registry.scenario(name);
  const run = async (): Promise<unknown> =>
    await runPlan(scenario, makePlan(scenario, '1', { params }), { host: nodeHost() });

  await expect(run()).rejects.toThrow(message);
});

test('the largest workload is accepted, and parameters of unknown meaning have no limit', () => {
  const scenario = registry.scenario('kv/chaos');

  expect(() => checkRunSize(scenario, { clients: 100, operations: 4000 })).not.toThrow();
  expect(() =>
    checkRunSize(
      { ...scenario, hasCourseDefaults: false, experiment: undefined },
      { operations: 1e9 },
    ),
  ).not.toThrow();
});
