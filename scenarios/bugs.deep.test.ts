import { expect, test } from 'vitest';
import { packs } from './catalogue.ts';
import { proveBug } from './testing/prove-bug.ts';

/**
 * The maximum number of seeds for catching a bug. It is higher than in the other tests, which
 * start a rare bug at a seed that is known to fail.
 */
const MAX_SEEDS = 500;

const bugs = packs.flatMap((pack) => pack.bugs.map((bug) => [bug.id, bug, pack] as const));

test.each(bugs)('%s is caught by each of its scenarios', async (_, bug, pack) => {
  expect(await proveBug(pack, bug, MAX_SEEDS)).toHaveLength(bug.scenarios.length);
});
