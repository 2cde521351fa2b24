import { expect, test } from 'vitest';
import { results } from '../../../scenarios/testing/passing.ts';
import { knownDigests } from './known-digests.ts';

test.each(Object.entries(knownDigests))(
  'seed 1 of %s has the digest that "npm run refresh" has recorded',
  async (scenario, digest) => {
    expect(await results(scenario, { seeds: 1 })).toMatchObject([{ verdict: 'pass', digest }]);
  },
);
