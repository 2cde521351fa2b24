import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testMistakes, testScenarios } from '../testing/pack-tests.ts';
import { throughput } from './figure.ts';
import { zookeeper } from './system.ts';

const { scenarios } = zookeeper;

testScenarios(
  scenarios.filter(({ once }) => once !== true),
  (scenario) => ({ seeds: scenario.expect === 'pass' ? 3 : 1 }),
);

testMistakes(zookeeper, 20, { from: { ZK4: 19 } });

test('a connection ends if its first message comes again after a crash of the server', async () => {
  const chaos = scenarios.find(({ name }) => name === 'zookeeper/chaos')!;

  expect((await runScenario(chaos, 1462)).result.verdict).toBe('pass');
});

test('a point of Figure 5 is where the paper has it', async () => {
  const { result } = await runScenario(throughput, 1, { params: { servers: 5, reads: 50 } });

  expect(Math.abs(result.activity['operations/s']! / 33_922 - 1)).toBeLessThan(0.17);
});
