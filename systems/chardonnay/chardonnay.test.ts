import { expect, test } from 'vitest';
import { overSeeds, runScenario } from '../../testing/index.ts';
import { testMistakes, testScenarios } from '../testing/pack-tests.ts';
import { hotKey, runTwice } from './figure.ts';
import { chardonnay } from './system.ts';
import { chaos, scenarios } from './scenario.ts';

testScenarios(scenarios, () => ({ seeds: 2 }));

// CD4 takes long: see rare.deep.test.ts.
testMistakes(chardonnay, 10, { rare: ['CD4'] });

test('a queue for a key that is longer than locks last gets shorter', async () => {
  // All clients want k3 at once, and have another key that they lose meanwhile.
  expect(await overSeeds(chaos, { seeds: [1299] })).toMatchObject({ verdict: 'pass' });
});

test.each(runTwice.curves)(
  'a hot key is locked for as long as the law says: $name',
  async (curve) => {
    const [diskMs, expected] = curve.points[2]!;
    const params = { ...curve.set, diskMs, transactions: 20 };
    const { result } = await runScenario(hotKey, 1, { params });

    expect(result.activity[runTwice.measure]).toBeCloseTo(expected);
  },
);
