import { expect, test } from 'vitest';
import type { Scenario } from '../../framework/authoring/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { consistency } from './system.ts';
import { lazyLayers } from './testing/lazy.ts';
import * as noSessions from './testing/no-sessions.ts';

const partition: Scenario = consistency.scenarios.find(
  ({ name }) => name === 'consistency/partition',
)!;

testSystem(consistency, { figures: { 4: { x: 0, set: { reads: 2000 } } } });
testFake(consistency, 'consistency/causal-moves', noSessions);

test.each([
  ['linearizable', 0],
  ['sequential', 2],
  ['causal', 4],
  ['eventual', 4],
])('the %s register passes, and completes %i operations while cut off', async (strength, count) => {
  const { result, history } = await runScenario(partition, 1, { params: { strength } });
  const early = history.filter(
    ({ client, completedUs = Infinity }) => client === 'c2' && completedUs < 1e6,
  );

  expect(result.verdict).toBe('pass');
  expect(early).toHaveLength(count);
});

test('the final convergence check retries if all of its reads reach a stale replica', async () => {
  const eventual = consistency.scenarios.find(({ name }) => name === 'consistency/eventual')!;

  expect((await runScenario(eventual, 38)).result.verdict).toBe('pass');
});

test.each([
  [{ strength: 'eventual', readQuorum: 4 }, 'between 1 and 3 replicas'],
  [{ strength: 'eventual', writeQuorum: 0 }, 'between 1 and 3 replicas'],
  [{ readQuorum: 2 }, 'only to the eventual register'],
  [{ gossipMs: 5000 }, 'must converge within 10 s'],
])('the settings %j are rejected', async (params, message) => {
  await expect(runScenario(partition, 1, { params })).rejects.toThrow(message);
});

test('a register that stores everything on one replica fails an essential check', async () => {
  const scenario = consistency.scenarios.find(({ name }) =>
    name.endsWith('/causal-stays-available'),
  )!;
  const { result } = await runScenario(scenario, 1, { layers: lazyLayers });

  expect(result.check).toBe('operations complete without contacting another region');
});
