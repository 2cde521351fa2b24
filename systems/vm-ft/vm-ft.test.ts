import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testMistakes, testScenarios } from '../testing/pack-tests.ts';
import { logging } from './figure.ts';
import { vmFt } from './system.ts';

const { scenarios } = vmFt;

testScenarios(scenarios, (scenario) => ({ seeds: 4, atLeast: scenario.atLeast }));

testMistakes(vmFt, 60, { from: { VM2: 25 } });

test('no fault takes the last guest while the other host starts again', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;
  const { result } = await runScenario(chaos, 1897, {
    faults: [
      { id: 'aside', kind: 'pause', node: 'h0', atMs: 200, untilMs: 700 },
      { id: 'first', kind: 'crash', node: 'h0', atMs: 250, untilMs: 260 },
      { id: 'second', kind: 'crash', node: { select: 'backup' }, atMs: 270, untilMs: 280 },
    ],
  });

  expect(result).toMatchObject({ verdict: 'pass', activity: { crashes: 1 } });
});

test('an output waits for one round trip of the log', async () => {
  const { result } = await runScenario(logging, 1, { params: { extraMs: 5 } });

  expect(result.activity['ms']).toBeCloseTo(11);
});

test('a time-out after which clients could not finish is refused', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;
  const run = runScenario(chaos, 1, { params: { timeoutMs: 20_000 } });

  await expect(run).rejects.toThrow('timeoutMs: 20000 is more than half of convergeMs (30000)');
});
