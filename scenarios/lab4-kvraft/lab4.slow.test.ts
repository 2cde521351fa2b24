import { expect, test } from 'vitest';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { JsonObject } from '../../framework/definitions/define/plan.ts';
import { registry } from '../testing/caught.ts';
import { expectPass, results, type Least } from '../testing/passing.ts';
import { forSomeSeed } from '../testing/some-seed.ts';

/**
 * For each course test, the minimum value of each activity counter (such as operations) in a run.
 * This ensures that a test does not pass merely because little happened.
 */
const OFFICIAL: Readonly<Record<string, Least>> = {
  'rsm/basic': { requests: 10, messages: 27 },
  'rsm/concurrent': { requests: 50, messages: 6 },
  'rsm/leader-failure': { requests: 3, lost: 10, leaders: 2 },
  'rsm/leader-partition': { 'requests given up': 100, lost: 17, leaders: 2 },
  'rsm/restart-replay': { requests: 101, crashes: 3, leaders: 2 },
  'rsm/shutdown': { 'under way at the shutdown': 100, crashes: 3 },
  'rsm/restart-submit': { requests: 102, 'under way at the shutdown': 100, crashes: 6, leaders: 3 },
  'rsm/snapshot': { requests: 101, crashes: 3, leaders: 2 },
  'kvraft/basic': { operations: 234, OK: 117 },
  'kvraft/speed': { operations: 1002, OK: 1000 },
  'kvraft/concurrent': { operations: 300, OK: 40, ErrVersion: 100 },
  'kvraft/unreliable': { operations: 117, lost: 117, ErrMaybe: 12 },
  'kvraft/one-partition': { operations: 12, 'under faults': 7, lost: 67 },
  'kvraft/many-partitions-one-client': { operations: 1000, 'under faults': 500, leaders: 3 },
  'kvraft/many-partitions-many-clients': {
    operations: 1000,
    'under faults': 500,
    ErrMaybe: 5,
    leaders: 3,
  },
  'kvraft/persist-one-client': { operations: 700, 'under faults': 250, crashes: 30, leaders: 4 },
  'kvraft/persist-concurrent': { operations: 900, 'under faults': 300, crashes: 30, ErrMaybe: 8 },
  'kvraft/persist-concurrent-unreliable': {
    operations: 300,
    'under faults': 120,
    crashes: 30,
    ErrMaybe: 35,
    lost: 500,
  },
  'kvraft/persist-partition': { operations: 1500, 'under faults': 800, crashes: 30, ErrMaybe: 10 },
  'kvraft/persist-partition-unreliable': {
    operations: 600,
    'under faults': 300,
    crashes: 30,
    ErrMaybe: 60,
  },
  'kvraft/persist-partition-unreliable-linearizable': {
    operations: 1200,
    'under faults': 600,
    crashes: 42,
    ErrMaybe: 120,
  },
  'kvraft/snapshot-rpc': { operations: 110, 'snapshots installed': 1 },
  'kvraft/snapshot-size': { operations: 800 },
  'kvraft/snapshot-speed': { OK: 1000 },
  'kvraft/snapshot-recover': {
    operations: 700,
    'under faults': 250,
    crashes: 30,
    'snapshots installed': 4,
  },
  'kvraft/snapshot-recover-many-clients': {
    operations: 900,
    'under faults': 300,
    crashes: 30,
    'snapshots installed': 4,
  },
  'kvraft/snapshot-unreliable': {
    operations: 117,
    lost: 117,
    'snapshots installed': 5,
    ErrMaybe: 12,
  },
  'kvraft/snapshot-unreliable-recover': {
    operations: 300,
    'under faults': 120,
    crashes: 30,
    'snapshots installed': 12,
  },
  'kvraft/snapshot-unreliable-recover-partition': {
    operations: 600,
    'under faults': 300,
    crashes: 30,
    'snapshots installed': 20,
  },
  'kvraft/snapshot-unreliable-recover-partition-linearizable': {
    operations: 1200,
    'under faults': 600,
    crashes: 42,
    'snapshots installed': 60,
  },
};

const official = registry.scenarios.filter(({ lab, test: own }) => lab === 4 && own !== undefined);

test('every official test of lab 4 has a bound on its activity here', () => {
  expect(Object.keys(OFFICIAL).toSorted()).toEqual(official.map(({ name }) => name).toSorted());
});

test('each official test of lab 4 can be found by its name in the course', () => {
  for (const { test: own } of official) expect(registry.scenario(own!).test).toBe(own);
});

test.each(Object.entries(OFFICIAL))(
  'the reference passes %s with enough activity',
  async (name, atLeast) => {
    const runs: RunResult[] = [];
    // The activity depends on the faults that a seed draws, but every seed must pass.
    await forSomeSeed(1, async (seed) => {
      runs.push(...(await results(name, { seeds: [String(seed)] })));
      expectPass(name, runs.slice(-1), atLeast);
    });
    expectPass(name, runs);
  },
);

// Guards against a message storm: if every reply from a follower made the leader send new requests,
// this run would send millions of messages.
test('a leader that compacts faster than its followers keep up does not flood them', async () => {
  const [done] = await results('kvraft/snapshot-recover-many-clients', { seeds: 1 });
  const { sent, replies, operations, activity } = done!;

  expect(activity['snapshots installed']).toBeGreaterThan(0);
  expect((sent! - replies!) / operations).toBeLessThan(12);
});

test.each<JsonObject>([
  { partitions: false, crashes: false, unreliable: false },
  { partitions: true, crashes: false, unreliable: false },
  { partitions: false, crashes: true, unreliable: false },
  { partitions: false, crashes: false, unreliable: true },
  { partitions: true, crashes: true, unreliable: true, maxRaftState: 1000 },
])('every append appears exactly once and in order: %o', async (params) => {
  // Lossy runs complete far fewer appends, so they need more seeds.
  const seeds = params['unreliable'] === true ? 5 : 1;
  const done = await results('kvraft/appends', { seeds, params });

  // Require more than thirty appends in total.
  expectPass('kvraft/appends', done, { appends: 31 });
});
