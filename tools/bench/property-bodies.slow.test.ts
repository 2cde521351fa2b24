/** Tests that the clusters of `clustersFor` fail no correct solution, and expose known bugs. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { loadDesign } from '../../scenarios/testing/designs/design.ts';
import { designs } from '../../scenarios/testing/designs/designs.ts';
import { ClusterFailed, clustersFor, loadImplementation } from '../testing/labs.ts';
import { BODIES, type Lab } from '../testing/node-property-bodies.ts';
import { checkProperty } from '../test-support/check-property.ts';

const isDeep = process.env['FAULTLAB_DEEP'] === '1';

/** The lab whose property a design can run if it implements this part. */
const LAB_OF_PART: Readonly<Record<string, Lab>> = {
  1: 'mapreduce',
  2: 'kv',
  3: 'raft',
  4: 'kvraft',
  '4C': 'kvraft',
  5: 'shardkv',
};

test.each(Object.keys(BODIES) as Lab[])('the correct solutions of %s survive them', async (lab) => {
  const numRuns = isDeep ? 300 : 3;
  const clusters = await fc.sample(clustersFor(lab), { seed: 1, numRuns });
  const example = await loadImplementation(`examples/${lab}-async.ts`);

  expect(clusters.flatMap(({ faults }) => faults).length).toBeGreaterThan(5 * numRuns);
  for (const implementation of [undefined, example])
    for (const options of clusters) await BODIES[lab]({ ...options, implementation });
  for (const design of designs.filter(({ parts }) =>
    parts.some((one) => LAB_OF_PART[one] === lab),
  )) {
    const implementation = await loadDesign(design);
    for (const options of isDeep ? clusters : clusters.slice(0, 1))
      await BODIES[lab]({ ...options, implementation });
  }
});

test.each([
  ['mapreduce', 'MR1'],
  ['kv', 'LK7'],
  ['raft', 'R12'],
  ['kvraft', 'K13'],
  ['shardkv', 'S23'],
] as const)('a property of %s finds %s', async (lab, bug) => {
  const property = fc.property(clustersFor(lab, { bug }), BODIES[lab]);
  const { errorInstance } = await checkProperty(property, { seed: 1, endOnFailure: true });

  expect(errorInstance).toBeInstanceOf(ClusterFailed);
});
