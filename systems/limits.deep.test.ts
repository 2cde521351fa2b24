/** Runs the experiments of each system with the longest time, and with the extreme sizes. */
import { describe, expect, test } from 'vitest';
import { parseExperiment } from '../framework/harness/experiment/settings.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { registry, runExperiment } from '../scenarios/testing/run-experiment.ts';
import { PlanError } from '../sim/index.ts';
import { servedSince, systemNames } from './testing/experiments.ts';

function acceptsServers(name: string, servers: number): boolean {
  try {
    makePlan(registry.scenario(name), '1', { experiment: parseExperiment({ servers }) });
    return true;
  } catch (error) {
    if (error instanceof PlanError) return false;
    throw error;
  }
}

describe.for(systemNames)('%s', (name) => {
  test('passes an hour of its own faults', async () => {
    expect((await runExperiment(name, { time: '1h' })).result.verdict).toBe('pass');
  });

  test('still serves after an hour without faults', async () => {
    const run = await runExperiment(name, { time: '1h', loss: 0 });

    expect(run.result.verdict).toBe('pass');
    expect(servedSince(3_300_000, run)).toBeGreaterThan(0);
  });

  test('serves with the fewest and the most servers', async () => {
    const sizes = [...Array.from({ length: 24 }, (_, i) => i + 1), 200, 1000];
    const accepted = sizes.filter((servers) => acceptsServers(name, servers));
    for (const servers of [accepted[0]!, accepted.at(-1)!]) {
      const run = await runExperiment(name, { servers, loss: 0 });

      expect([servers, run.result.verdict]).toEqual([servers, 'pass']);
      expect(servedSince(5000, run)).toBeGreaterThan(0);
    }
  });
});
