import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testMistakes, testScenarios } from '../testing/pack-tests.ts';
import { figure5, leaderHard } from './figure.ts';
import { spanner } from './system.ts';

const { scenarios } = spanner;

testScenarios(scenarios, (scenario) => {
  // A broken clock need not show in every run.
  return { seeds: scenario.expect === 'pass' ? 2 : 1 };
});

testMistakes(spanner, 60, { from: { SP2: 6, SP4: 5 } });

test.each(figure5.curves[0]!.points)(
  'of all groups %i %% have a leader again after %f s',
  async (left, expected) => {
    const { result } = await runScenario(leaderHard, 1, { params: { left } });

    expect(Math.abs(result.activity['s without a leader']! / expected - 1)).toBeLessThan(0.1);
  },
);
