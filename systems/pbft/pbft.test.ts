import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testMistakes, testScenarios } from '../testing/pack-tests.ts';
import { oneRequest } from './figure.ts';
import { pbft } from './system.ts';

const { scenarios } = pbft;

testScenarios(scenarios, (scenario) => ({ seeds: 4, atLeast: scenario.atLeast }));

testMistakes(pbft, 40, { from: { PB4: 3 } });

test('a primary that crashes before it sends a proposal goes back on nothing', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;

  expect((await runScenario(chaos, 421)).result.verdict).toBe('pass');
});

test('seven replicas answer with 92 messages, five of them in a row', async () => {
  const { result } = await runScenario(oneRequest, 1, { params: { f: 2 } });

  expect(result.activity).toMatchObject({ messages: 92, 'message delays': 5 });
});

test('three replicas cannot be asked for', async () => {
  await expect(runScenario(oneRequest, 1, { params: { f: 0 } })).rejects.toThrow('f');
});
