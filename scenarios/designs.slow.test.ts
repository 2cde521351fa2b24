/** Tests that the labs fail no correct solution, however much its design differs from ours. */
import { describe, expect, test } from 'vitest';
import { RAFT_CHECKS } from '../raft/checking/check-names.ts';
import { makeProductionRaft } from '../systems/raft-beyond/lab-adapter.ts';
import { designs } from './testing/designs/designs.ts';
import { loadDesign } from './testing/designs/design.ts';
import { failuresOf, runGraded, testsOf } from './testing/graded-run.ts';

test.each(designs)('$name passes', async (design) => {
  const tests = testsOf(design.parts).filter(({ name }) => design.tests.includes(name));

  expect(tests).toHaveLength(design.tests.length);
  expect(await failuresOf(tests, await loadDesign(design), 1)).toEqual([]);
});

test.each([
  [
    'Raft that answers with calls of its own',
    [expect.stringContaining(RAFT_CHECKS.electedByMajority)],
  ],
  ['Raft with one event loop', []],
])('the result for %s says if votes could not be counted', async (name, expected) => {
  const raft = await loadDesign(designs.find((design) => design.name === name)!);

  const { unchecked = [] } = await runGraded(testsOf(['3A'])[0]!, 1, raft);

  expect(unchecked).toEqual(expected);
});

describe('production Raft, with pre-vote, check-quorum and no-op entries,', () => {
  const production = { name: 'production', evaluate: () => ({ makeRaft: makeProductionRaft }) };

  test.each(['3A', '3B', '3C', '3D'])('passes every test of part %s', async (part) => {
    expect(await failuresOf(testsOf([part]), production, 1)).toEqual([]);
  });
});
