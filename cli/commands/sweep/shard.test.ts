import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  rangeText,
  seedsIn,
  shardRange,
} from '../../../framework/definitions/define/seed-range.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { parseShard, seedsOfShard } from './shard.ts';

test('the shards of a range cover it in order and have similar sizes', async () => {
  const seeds = fc.record({ first: fc.nat(1000), size: fc.integer({ min: 1, max: 200 }) });
  await fc.assert(
    fc.property(seeds, fc.double({ min: 0, max: 1, noNaN: true }), ({ first, size }, share) => {
      const range = { prefix: 'p/', first, last: first + size - 1 };
      const count = 1 + Math.floor(share * (size - 1));
      const shards = Array.from({ length: count }, (_, i) => [
        ...seedsIn(shardRange(range, { index: i + 1, count })),
      ]);
      const sizes = shards.map(({ length }) => length);

      expect(shards.flat()).toEqual([...seedsIn(range)]);
      expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
    }),
  );
});

/** Returns the variables that Slurm sets for a task of `--array=1,5,9` or `--array=1-7:2`. */
function slurm(tasks: readonly number[], id: number, step = 1): Record<string, string> {
  return {
    SLURM_ARRAY_TASK_ID: String(id),
    SLURM_ARRAY_TASK_COUNT: String(tasks.length),
    SLURM_ARRAY_TASK_MIN: String(Math.min(...tasks)),
    SLURM_ARRAY_TASK_MAX: String(Math.max(...tasks)),
    SLURM_ARRAY_TASK_STEP: String(step),
  };
}

describe('parsing --shard', () => {
  test.each<[string, Record<string, string>, [index: number, count: number]]>([
    ['2/8', {}, [2, 8]],
    ['auto', { SLURM_ARRAY_TASK_ID: '0', SLURM_ARRAY_TASK_COUNT: '4' }, [1, 4]],
    [
      'auto',
      { SLURM_ARRAY_TASK_ID: '7', SLURM_ARRAY_TASK_COUNT: '4', SLURM_ARRAY_TASK_MIN: '5' },
      [3, 4],
    ],
    ['auto', slurm([1, 3, 5, 7], 5, 2), [3, 4]],
    ['auto/4', slurm([0, 1, 2, 3], 3), [4, 4]],
    ['auto/8', { JOB_COMPLETION_INDEX: '7' }, [8, 8]],
    ['auto', { CI_NODE_INDEX: '2', CI_NODE_TOTAL: '5' }, [2, 5]],
    ['auto', { CIRCLE_NODE_INDEX: '0', CIRCLE_NODE_TOTAL: '2' }, [1, 2]],
    ['auto', { BUILDKITE_PARALLEL_JOB: '1', BUILDKITE_PARALLEL_JOB_COUNT: '2' }, [2, 2]],
    ['auto/3', { PARALLEL_SEQ: '3' }, [3, 3]],
  ])('%s with %j', (text, env, [index, count]) => {
    expect(parseShard(text, env)).toEqual({ index, count });
  });

  test.each<[string, Record<string, string>, string]>([
    ['2', {}, 'expected 2/8, auto or auto/8, not "2"'],
    ['a/b', {}, 'expected 2/8'],
    ['0/4', {}, 'there is no shard 0 of 4; shards are numbered from 1'],
    ['5/4', {}, 'there is no shard 5 of 4'],
    ['auto', {}, 'none of SLURM_ARRAY_TASK_ID'],
    ['auto', slurm([3], 3), 'cannot determine the position of task 3 in an array of 1 task'],
    ['auto/8', slurm([3], 3), 'give the shard explicitly: --shard "$SLURM_ARRAY_TASK_ID/8"'],
    ['auto', slurm([1, 5, 9], 5), 'Submit a range (--array=1-8)'],
    [
      'auto',
      { JOB_COMPLETION_INDEX: '1' },
      'does not give the number of shards; add it, as in auto/8',
    ],
    ['auto/8', { PARALLEL_SEQ: '9' }, 'there is no shard 9 of 8'],
    ['auto', { CI_NODE_INDEX: 'x', CI_NODE_TOTAL: '2' }, 'CI_NODE_INDEX: expected an integer'],
    ['auto', { CI_NODE_INDEX: '1', CI_NODE_TOTAL: '' }, 'CI_NODE_TOTAL: expected an integer'],
  ])('%s with %j is rejected', (text, env, message) => {
    expect(() => parseShard(text, env)).toThrow(UsageError);
    expect(() => parseShard(text, env)).toThrow(message);
  });

  test('every shard needs at least one seed', () => {
    const range = { prefix: '', first: 1, last: 3 };

    expect(rangeText(seedsOfShard(range, { index: 3, count: 3 }))).toBe('3..3');
    expect(() => seedsOfShard(range, { index: 1, count: 4 })).toThrow(
      'cannot split 3 seeds into 4 shards',
    );
  });
});
