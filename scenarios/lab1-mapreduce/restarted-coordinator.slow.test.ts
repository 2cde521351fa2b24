import { expect, test } from 'vitest';
import { runExperiment } from '../testing/run-experiment.ts';

test.for([500, 1500, 2000, 2250, 2500, 2750])(
  'the output is right after the coordinator restarts at %i ms',
  async (ms) => {
    const crash = `coordinator@${ms}ms..${ms + 50}ms`;
    const { result } = await runExperiment('mapreduce', { crash, time: '3s' });

    expect(result.verdict).toBe('pass');
  },
);
