import { expect, test } from 'vitest';
import { registry } from '../testing/caught.ts';
import { expectPass, results } from '../testing/passing.ts';
import { experiments } from './scripted/experiments.ts';

/**
 * For each course test, the minimum value of each activity counter (such as shards moved) in a run.
 * This ensures that a test does not pass merely because little happened.
 */
const OFFICIAL: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'shardkv/init-query': { messages: 6 },
  'shardkv/static-one-group': { 'keys checked': 120, crashes: 1, leaders: 2 },
  'shardkv/join-basic': { 'keys checked': 300, 'gets that hung': 40, 'shards moved': 6 },
  'shardkv/delete-basic': { 'keys checked': 420, crashes: 6, 'snapshots taken': 6 },
  'shardkv/join-leave-basic': {
    'keys checked': 300,
    'shards moved': 18,
    changes: 3,
    crashes: 6,
    'snapshots taken': 40,
  },
  'shardkv/many-join-leave': { changes: 16, 'shards moved': 24, 'gets that hung': 2 },
  'shardkv/many-join-leave-unreliable': { changes: 16, 'shards moved': 24, lost: 800 },
  'shardkv/shutdown': { 'keys checked': 180, crashes: 9, 'snapshots taken': 20 },
  'shardkv/progress-shutdown': { 'keys checked': 140, crashes: 6 },
  'shardkv/progress-join': { changes: 8, 'keys checked': 400, 'shards moved': 30 },
  'shardkv/one-clerk': { operations: 2000, changes: 16, 'shards used': 12 },
  'shardkv/many-clerks': { operations: 4000, changes: 16, 'shards used': 12 },
  'shardkv/one-clerk-unreliable': { operations: 300, changes: 16, 'shards used': 12 },
  'shardkv/many-clerks-unreliable': { operations: 1200, changes: 16, 'shards used': 12 },
  'shardkv/join-leave': { changes: 2, 'shards moved': 12 },
  'shardkv/recover-ctrler': { recoveries: 5, 'shards moved': 60, crashes: 15 },
  'shardkv/concurrent-ctrlers': { changes: 4, 'refused changes': 8, recoveries: 4 },
  'shardkv/concurrent-ctrlers-unreliable': { changes: 2, 'refused changes': 4 },
  'shardkv/partition-ctrler-join': { 'shards moved': 12 },
  'shardkv/partition-recovery': { recoveries: 5, 'shards moved': 60 },
  'shardkv/partition-recovery-unreliable': { recoveries: 3, 'shards moved': 12 },
  'shardkv/partition-recovery-clerks': { recoveries: 5, operations: 1500, 'shards used': 12 },
  'shardkv/partition-recovery-clerks-unreliable': {
    recoveries: 3,
    operations: 400,
    'shards used': 12,
  },
};

/**
 * The minimum values of the activity counters for scenarios that are not course tests and do not
 * declare their own minimums in `atLeast`.
 */
const RARE: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'shardkv/late-ctrler': { 'held up': 1, 'shards moved': 12, 'keys checked': 180 },
  'shardkv/dead-destination': { 'shards that went past it': 2, changes: 2, crashes: 3 },
  'shardkv/lost-reply': { ErrMaybe: 1, 'shards moved': 6 },
  'shardkv/long-outage': { lost: 1500, 'keys checked': 60 },
  'shardkv/old-owner': { leaders: 3, lost: 30, 'shards moved': 6 },
  'shardkv/long-shard': { 'long keys checked': 20, 'shards moved': 6, crashes: 6 },
  'shardkv/late-requests': { 'keys put again': 20, 'shards moved': 12 },
  'shardkv/repeated-requests': { 'keys put again': 20, 'shards moved': 6 },
  'shardkv/slow-ctrler': { changes: 13, 'shards moved': 12, 'keys checked': 120 },
};

const official = registry.scenarios.filter(({ lab, test: own }) => lab === 5 && own !== undefined);

test('every official test of lab 5 has a bound on its activity here', () => {
  expect(Object.keys(OFFICIAL)).toEqual(official.map(({ name }) => name));
});

test('each official test of lab 5 can be found by its name in the course', () => {
  for (const { test: own } of official) expect(registry.scenario(own!).test).toBe(own);
});

test('every extra scenario without its own activity bounds has a bound here', () => {
  const unbounded = experiments.filter(({ atLeast }) => atLeast === undefined);
  expect(Object.keys(RARE)).toEqual(unbounded.map(({ name }) => name));
});

test.each(Object.entries({ ...OFFICIAL, ...RARE }))(
  'the reference passes %s with enough activity',
  async (name, atLeast) => {
    expectPass(name, await results(name, { seeds: 1 }), atLeast);
  },
);
