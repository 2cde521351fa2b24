import { expect, test } from 'vitest';
import type { Peer } from '../sim/index.ts';
import { HeldOutputs } from './held-outputs.ts';
import { Locations, outputsAsOf } from './locations.ts';

test.each([false, true])(
  'a new output replaces only its own task (removed first: %s)',
  (isLost) => {
    const locations = new Locations();
    const attemptsOn = (holder: string, asOf = locations.version): number[] =>
      outputsAsOf(locations.changesOf(holder, 0), asOf).map(({ attempt }) => attempt);
    locations.put({ map: 0, attempt: 1, worker: 'v' }, 'v');
    locations.put({ map: 1, attempt: 2, worker: 'v' }, 'v');
    const before = locations.version;

    if (isLost) locations.remove(0);
    locations.put({ map: 0, attempt: 3, worker: 'w' }, 'w');

    expect(locations.holders).toEqual(['v', 'w']);
    expect([attemptsOn('v'), attemptsOn('w')]).toEqual([[2], [3]]);
    expect([attemptsOn('v', before), attemptsOn('w', before)]).toEqual([[1, 2], []]);
  },
);

test('a holder gives a slow reducer the outputs of its own, older version', async () => {
  const locations = new Locations();
  locations.put({ map: 0, attempt: 1, worker: 'v' }, 'v');
  const before = locations.version;
  locations.put({ map: 0, attempt: 2, worker: 'w' }, 'w');
  const reply = { changes: locations.changesOf('v', 0), asOf: locations.version };
  const held = new HeldOutputs({ call: async () => reply } as unknown as Peer, 'v');

  expect(await held.asOf(locations.version)).toEqual([]);
  expect(await held.asOf(before)).toMatchObject([{ attempt: 1 }]);
});
