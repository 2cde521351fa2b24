import { expect, test } from 'vitest';
import { LastSaves } from './last-saves.ts';

test('a missing snapshot is not blamed on a Snapshot method that may never have run', () => {
  const saves = new LastSaves();
  const site = { step: 1, stack: [] };
  saves.add('s0', { kind: 'save', ns: 0, owner: 1, site, bytes: 5000, snapshot: null });

  expect(saves.describeLargest().join()).toMatch(/5000 bytes.*Check that Snapshot is called/);
});
