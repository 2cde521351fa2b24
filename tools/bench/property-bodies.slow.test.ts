/** Tests that the faults of `faultsFor` fail no correct solution, and find known bugs. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ClusterFailed, faultsFor, loadImplementation } from '../testing/labs.ts';
import { BODIES } from './property-bodies.ts';
import { checkProperty } from '../test-support/check-property.ts';

const numRuns = process.env['FAULTLAB_DEEP'] === '1' ? 300 : 4;
const labs = Object.keys(BODIES) as (keyof typeof BODIES)[];

test.each(labs)('the reference and the example of %s survive them', async (lab) => {
  const example = await loadImplementation(`examples/${lab}-async.ts`);
  const inputs = await fc.sample(fc.tuple(fc.nat(), faultsFor(lab)), { seed: 1, numRuns });

  expect(inputs.flatMap(([, faults]) => faults).length).toBeGreaterThan(3 * numRuns);
  for (const [seed, faults] of inputs) {
    for (const implementation of [undefined, example])
      for (const rounds of [2, 8]) await BODIES[lab]({ seed, faults, implementation }, rounds);
  }
});

test.each([
  ['raft', 'R13'],
  ['kvraft', 'K11'],
  ['shardkv', 'S13'],
] as const)('a property of %s finds %s', async (lab, bug) => {
  const property = fc.property(fc.nat(), faultsFor(lab), async (seed, faults) => {
    await BODIES[lab]({ seed, faults, bug }, 8);
  });
  const { errorInstance } = await checkProperty(property, { seed: 1, endOnFailure: true });

  expect(errorInstance).toBeInstanceOf(ClusterFailed);
});
