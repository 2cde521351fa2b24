import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testMistakes, testScenarios } from '../testing/pack-tests.ts';
import { agreement } from './figure.ts';
import { paxos } from './system.ts';

const { scenarios } = paxos;

testScenarios(scenarios, () => ({ seeds: 4 }));

testMistakes(paxos, 40, { from: { PX3: 13 } });

test.each([
  [3, 6],
  [9, 24],
])('%i servers agree with %i requests', async (servers, requests) => {
  const { result } = await runScenario(agreement, 1, { params: { servers, waitMs: 100 } });

  expect(result.activity['calls']).toBe(requests);
});
