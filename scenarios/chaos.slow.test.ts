/** Checks that the reference meets the minimums below which the sweep of a lab is vacuous. */
import { expect, test } from 'vitest';
import { belowBounds } from '../framework/harness/sweep/summary.ts';
import { registry } from './testing/caught.ts';
import { expectPass, results } from './testing/passing.ts';

test.each(['kv/chaos', 'raft/chaos-5', 'kvraft/chaos-5', 'shardkv/chaos-3'])(
  'the median run of %s is as active as the scenario demands',
  async (name) => {
    const { activity } = expectPass(name, await results(name, { seeds: 9 }));

    expect(belowBounds(activity, registry.scenario(name).atLeast!)).toEqual([]);
  },
);
