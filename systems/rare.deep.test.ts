import { expect, test } from 'vitest';
import { proveBug } from '../testing/index.ts';
import { chardonnay } from './chardonnay/system.ts';
import { farm } from './farm/system.ts';

/** Known mistakes that need many seeds, or long runs. */
test.each([
  { id: 'FA3', pack: farm },
  { id: 'CD4', pack: chardonnay },
])('$id is caught', async ({ id, pack }) => {
  const bug = pack.specimens.find((one) => one.id === id)!;
  expect(await proveBug(pack, bug, 60)).toHaveLength(bug.scenarios.length);
});
