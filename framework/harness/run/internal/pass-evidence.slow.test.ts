import { expect, test } from 'vitest';
import { defineScenario, type Scenario } from '../../../definitions/define/scenario.ts';
import { PassEvidence } from './pass-evidence.ts';

const scenario = defineScenario({ name: 'own', description: 'checks nothing', setup() {} });

test.each<Partial<Scenario>>([{ lab: 2 }, { contract: { exports: [], isVariant: false } }])(
  'a scenario with %j says that it did not run the code',
  (change) => {
    const gaps = (code?: string): unknown =>
      new PassEvidence().gaps({ ...scenario, ...change }, code, false);

    expect(gaps('lock.ts')).toEqual({
      unchecked: ['lock.ts, which own does not run'],
      unmet: [expect.stringContaining('the code under test did not run')],
    });
    expect(gaps()).toEqual({ unchecked: [], unmet: [] });
  },
);

test('a measurement needs neither operations nor checks', () => {
  expect(new PassEvidence().gaps({ ...scenario, once: true }, undefined, true)).toEqual({
    unchecked: [],
    unmet: [],
    typos: [],
  });
});

test('either a check or an assertion is enough', () => {
  const evidence = new PassEvidence();
  const checks = [{ name: 'any', description: 'passes', judge: () => undefined }];

  expect(evidence.gaps({ ...scenario, checks }, undefined, false).unchecked).toEqual([]);
  evidence.hasAsserted = true;
  expect(evidence.gaps(scenario, undefined, false).unchecked).toEqual([]);
});
