/** Checks that the reference meets the minimums below which the sweep of a lab is vacuous. */
import { expect, test } from 'vitest';
import { registry } from './testing/caught.ts';
import { expectPass, results } from './testing/passing.ts';

test.each(['kv/chaos', 'raft/chaos-5', 'kvraft/chaos-5', 'shardkv/chaos-3'])(
  'the median run of %s is as active as the scenario demands',
  async (name) => {
    const { activity } = expectPass(name, await results(name, { seeds: 9 }));
    const medians = new Map(activity.map((row) => [row.name, row.median]));
    const minimums = Object.entries(registry.scenario(name).atLeast!);

    expect(minimums.filter(([counter, least]) => (medians.get(counter) ?? 0) < least)).toEqual([]);
  },
);
