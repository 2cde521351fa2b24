import { expect, test } from 'vitest';
import { faultOptionOf } from '../../framework/harness/experiment/fault-options.ts';
import { parseFaults } from '../../framework/harness/files/plan-file.ts';
import { faultKinds } from '../../sim/faults/kinds.ts';
import { runExperiment } from '../../scenarios/testing/run-experiment.ts';
import { guessedOptions } from './guessed-options.ts';

const advice = guessedOptions();

test.for(faultKinds.filter((kind) => faultOptionOf(kind) === undefined && kind !== 'delay'))(
  'the line that --%s suggests is a fault of that kind, and a run accepts it',
  async (kind) => {
    const faults = parseFaults(advice[kind]!.split('\n')[1]!, 'faults.json');
    const { plan } = await runExperiment('kv', { time: '5s', rate: 1, clients: 1, faults });

    expect(plan.faults.map((one) => one.kind)).toEqual([kind]);
  },
);
