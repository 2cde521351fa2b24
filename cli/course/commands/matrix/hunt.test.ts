import { describe, expect, test } from 'vitest';
import { hunt, type BugTrial } from './hunt.ts';

/**
 * Fakes a {@link BugTrial}. `kills` are the seeds that catch the bug, and `alarms` are the seeds at
 * which the correct code fails too.
 */
function preyOf(kills: readonly number[], alarms: readonly number[] = []) {
  const ran: string[] = [];
  const prey: BugTrial = {
    ready: () => Promise.resolve(true),
    killer(seed) {
      ran.push(seed);
      return Promise.resolve([...kills, ...alarms].includes(Number(seed)) ? 'agreement' : null);
    },
    isClean: (seed) => Promise.resolve(!alarms.includes(Number(seed))),
  };
  return { prey, ran };
}

const found = async (prey: BugTrial, most: number, ranges: number): Promise<unknown> =>
  (await hunt(prey, { most, ranges }))?.map(({ seeds, falseAlarms }) => [seeds, falseAlarms]);

describe('the search for a failing seed', () => {
  test('stops in each range at the first failure or at the seed limit', async () => {
    const { prey, ran } = preyOf([3, 100_001]);

    expect(await found(prey, 4, 3)).toEqual([
      [3, 0],
      [1, 0],
      [undefined, 0],
    ]);
    expect(ran).toEqual(['1', '2', '3', '100001', '200001', '200002', '200003', '200004']);
  });

  test('continues past a seed at which the correct code fails too', async () => {
    const { prey, ran } = preyOf([5], [1, 3]);

    expect(await found(prey, 9, 1)).toEqual([[5, 2]]);
    expect(ran).toEqual(['1', '2', '3', '4', '5']);
  });

  test('finds nothing if the correct code fails whenever the bug does', async () => {
    expect(await found(preyOf([], [2, 4]).prey, 4, 1)).toEqual([[undefined, 2]]);
  });

  test.each(['ready', 'killer', 'isClean'] as const)(
    'returns undefined if it is interrupted during %s',
    async (what) => {
      const { prey } = preyOf([2]);
      const cut: BugTrial = { ...prey, [what]: () => Promise.resolve(undefined) };

      expect(await hunt(cut, { most: 4, ranges: 2 })).toBeUndefined();
    },
  );
});
