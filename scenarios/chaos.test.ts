/** Runs each lab's reference implementation as a whole, under faults and with all its checks. */
import { test } from 'vitest';
import type { JsonObject } from '../framework/harness/define/plan.ts';
import { expectPass, results, type Least } from './testing/passing.ts';

test.each<[string, JsonObject, Least]>([
  ['mapreduce/chaos-local', {}, { crashes: 1, 'maps done again': 1 }],
  ['kv/chaos', {}, { 'under faults': 10 }],
  ['lock/chaos', {}, { 'under faults': 10 }],
  ['raft/chaos-5', {}, { crashes: 1, leaders: 2 }],
  [
    'kvraft/chaos-3',
    { maxRaftState: 500, storage: 'disk' },
    { crashes: 1, 'snapshots installed': 1 },
  ],
  ['shardkv/chaos-3', { maxRaftState: 500 }, { crashes: 1, 'shards moved': 10 }],
])('the reference passes two seeds of %s %j', async (name, params, least) => {
  expectPass(name, await results(name, { seeds: 2, params }), least);
});
