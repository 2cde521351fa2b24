import { expect, test } from 'vitest';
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
