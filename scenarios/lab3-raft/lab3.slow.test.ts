import { describe, expect, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { registry } from '../testing/caught.ts';
import { expectPass, results, type Least } from '../testing/passing.ts';

/**
 * For each test, the minimum counts of events, such as elections or crashes, that its run must
 * reach. A run with fewer events would pass without testing much.
 */
const OFFICIAL: Readonly<Record<string, Least>> = {
  'raft/initial-election': { messages: 40 },
  'raft/re-election': { messages: 67, lost: 40 },
  'raft/many-elections': { messages: 267, lost: 167 },
  'raft/basic-agree': { agreements: 3, messages: 12 },
  'raft/rpc-bytes': { agreements: 11, messages: 34 },
  'raft/follower-failure': { agreements: 3, lost: 34 },
  'raft/leader-failure': { agreements: 3, lost: 67 },
  'raft/fail-agree': { agreements: 7, lost: 10 },
  'raft/fail-no-agree': { agreements: 2, lost: 50 },
  'raft/concurrent-starts': { messages: 7 },
  'raft/rejoin': { agreements: 4, lost: 34 },
  'raft/backup': { agreements: 102, messages: 834, lost: 500 },
  'raft/count': { messages: 27 },
  'raft/persist-1': { agreements: 6, crashes: 6 },
  'raft/persist-2': { agreements: 16, crashes: 25, lost: 50 },
  'raft/persist-3': { agreements: 4, crashes: 2, lost: 4 },
  'raft/figure-8': { agreements: 2, crashes: 20, lost: 167 },
  'raft/unreliable-agree': { agreements: 246, lost: 50 },
  'raft/figure-8-unreliable': { agreements: 2, messages: 1500, lost: 1500 },
  'raft/reliable-churn': { crashes: 4, lost: 80, 'seen committed': 500 },
  'raft/unreliable-churn': { crashes: 4, lost: 200, 'seen committed': 200 },
  'raft/snapshot-basic': { agreements: 30, messages: 100 },
  'raft/snapshot-install': { agreements: 90, lost: 167, 'snapshots installed': 14 },
  'raft/snapshot-install-unreliable': { agreements: 90, lost: 334, 'snapshots installed': 14 },
  'raft/snapshot-install-crash': { agreements: 90, crashes: 30, 'snapshots installed': 14 },
  'raft/snapshot-install-unreliable-crash': {
    agreements: 90,
    crashes: 30,
    lost: 167,
    'snapshots installed': 14,
  },
  'raft/snapshot-all-crash': { agreements: 34, crashes: 15, lost: 27 },
  'raft/snapshot-init': { agreements: 14, crashes: 6, lost: 5 },
};

const official = registry.scenarios.filter(({ lab, test: own }) => lab === 3 && own !== undefined);

test('every official test of lab 3 has a bound on its activity here', () => {
  expect(Object.keys(OFFICIAL).toSorted()).toEqual(official.map(({ name }) => name).toSorted());
});

describe.each([
  { whose: 'our own Raft', impl: undefined },
  { whose: 'the independent implementation', impl: packageFile('examples/raft-async.ts') },
])('$whose', ({ impl }) => {
  test.each(Object.entries(OFFICIAL))('passes %s with enough activity', async (name, atLeast) => {
    expectPass(name, await results(name, { seeds: 1, impl }), atLeast);
  });
});

test('each official test of lab 3 can be found by its name in the course', () => {
  const names = official.map(({ test: own }) => own!);

  expect(names.toSorted()).toEqual([
    'TestBackup3B',
    'TestBasicAgree3B',
    'TestConcurrentStarts3B',
    'TestCount3B',
    'TestFailAgree3B',
    'TestFailNoAgree3B',
    'TestFigure83C',
    'TestFigure8Unreliable3C',
    'TestFollowerFailure3B',
    'TestInitialElection3A',
    'TestLeaderFailure3B',
    'TestManyElections3A',
    'TestPersist13C',
    'TestPersist23C',
    'TestPersist33C',
    'TestRPCBytes3B',
    'TestReElection3A',
    'TestRejoin3B',
    'TestReliableChurn3C',
    'TestSnapshotAllCrash3D',
    'TestSnapshotBasic3D',
    'TestSnapshotInit3D',
    'TestSnapshotInstall3D',
    'TestSnapshotInstallCrash3D',
    'TestSnapshotInstallUnCrash3D',
    'TestSnapshotInstallUnreliable3D',
    'TestUnreliableAgree3C',
    'TestUnreliableChurn3C',
  ]);
  for (const name of names) expect(registry.scenario(name).test).toBe(name);
});
