import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testMistakes, testScenarios } from '../testing/pack-tests.ts';
import { change, replacement } from './figure.ts';
import { grove } from './system.ts';

const { scenarios } = grove;

testScenarios(scenarios, (scenario) => ({ seeds: 4, atLeast: scenario.atLeast }));

testMistakes(grove, 60, { from: { GK1: 4, GK5: 4 } });

test('who watches is answered after a crash, and replaces nothing that works', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;
  const { result } = await runScenario(chaos, 2371, {
    // Each needless configuration stops all writes for the length of a lease.
    params: { administrators: 0, convergeMs: 5000 },
    faults: [{ id: 'watch', kind: 'crash', node: 'watch', atMs: 500, untilMs: 550 }],
  });

  expect(result).toMatchObject({ verdict: 'pass', activity: { crashes: 1 } });
});

test.each(change.curves)('a new configuration waits for leases: $name', async ({ set, points }) => {
  const [leaseMs, expected] = points[1]!;
  const { result } = await runScenario(replacement, 1, { params: { ...set, leaseMs } });

  expect(Math.abs(result.activity['s without writes']! / expected - 1)).toBeLessThan(0.05);
});

test('a lease that outlasts the time to recover is refused', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;
  const run = runScenario(chaos, 1, { params: { leaseMs: 20_000 } });

  await expect(run).rejects.toThrow('leaseMs: 20000 is more than half of convergeMs (30000)');
});
