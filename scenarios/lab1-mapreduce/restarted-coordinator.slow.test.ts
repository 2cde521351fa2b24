import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';
import { registry, runExperiment } from '../testing/run-experiment.ts';

test.for([500, 1500, 2000, 2250, 2500, 2750])(
  'the output is right after the coordinator restarts at %i ms',
  async (ms) => {
    const crash = `coordinator@${ms}ms..${ms + 50}ms`;
    const { result } = await runExperiment('mapreduce', { crash, time: '3s' });

    expect(result.verdict).toBe('pass');
  },
);

test('a stored plan keeps the coordinator that reuses its numbers', async () => {
  const { plan, result } = await runExperiment('mapreduce', {
    crash: 'coordinator@2s..3s',
    time: '3s',
  });
  const stored = await runPlan(
    registry.scenario(plan.scenario),
    { ...plan, faultlab: '0.13.0' },
    { host: nodeHost() },
  );

  expect([result.verdict, stored.result.verdict]).toEqual(['pass', 'violation']);
});
