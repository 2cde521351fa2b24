import { expect, test } from 'vitest';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';
import { registry } from '../testing/caught.ts';
import { loadChanged } from '../testing/node-changed-example.ts';

test.each([
  ['a new plan', 'raft/initial-election', {}, {}, 'pass'],
  ['lab 4', 'rsm/basic', {}, {}, 'pass'],
  ['chosen clocks', 'raft/initial-election', { clocks: 'perfect' }, {}, 'violation'],
  ['the test of equal clocks', 'raft/equal-clocks', {}, {}, 'violation'],
])('only clock rates separate equal timeouts: %s', async (_, name, chosen, stored, verdict) => {
  const implementation = await loadChanged('examples/raft-async.ts', [
    ['this.env.random.between(...ELECTION_TICKS)', '40'],
  ]);
  const scenario = registry.scenario(name);
  const plan = { ...makePlan(scenario, '1', chosen), ...stored };

  const { result } = await runPlan(scenario, plan, { host: nodeHost(), implementation });

  expect(result.verdict).toBe(verdict);
});
