import { expect, test } from 'vitest';
import { makePlan } from '../../harness/run/make-plan.ts';
import { runScenario } from '../../testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import { oneRequest } from './figure.ts';
import { pbft } from './system.ts';

testSystem(pbft, { seeds: 1, firstSeeds: { PB4: 3 } });

test('a primary may reuse a sequence number that it had not saved before a crash', async () => {
  const quiet = pbft.scenarios.find(({ name }) => name === 'pbft/quiet')!;
  const point = { node: 'r0', point: 'replica:before-save', nth: 1, downMs: 1 };
  const faults = [{ id: 'crash', kind: 'crash-point', atMs: 0, ...point }] as const;
  const plan = makePlan(quiet, '1', { params: { clients: 4 }, faults });

  const { result } = await runScenario(quiet, plan);
  expect(result).toMatchObject({ verdict: 'pass', activity: { crashes: 1 } });
});

test('seven replicas need 92 messages and five message delays', async () => {
  const { result } = await runScenario(oneRequest, 1, { params: { f: 2 } });

  expect(result.activity).toMatchObject({ messages: 92, 'message delays': 5 });
});

test.each([
  [{ f: 0 }, 'f'],
  [{ silent: 2 }, 'silent is 2, but PBFT tolerates only f = 1'],
])('the settings %j are rejected', async (params, message) => {
  await expect(runScenario(oneRequest, 1, { params })).rejects.toThrow(message);
});
