import type { TestRow, UngradedTests } from '../../framework/pack/test-table.ts';

/**
 * The tests that grade lab 5, starting with the course's. The course added concurrent controllers
 * (part 5C) in 2025. An official test has the weight 0.2 if each of its runs has over 20,000
 * events, because shorter scenarios find the same bugs sooner.
 */
export const gradedTests: readonly TestRow[] = [
  ['shardkv/init-query', '5A', 1, 'scored'],
  ['shardkv/static-one-group', '5A', 1, 'scored'],
  ['shardkv/join-basic', '5A', 1, 'scored'],
  // Before 2025, deleting a shard that has moved was an optional challenge.
  ['shardkv/delete-basic', '5A', 1, 'scored', { goSince: 2025 }],
  ['shardkv/join-leave-basic', '5A', 0.2, 'scored'],
  ['shardkv/many-join-leave', '5A', 1, 'scored'],
  ['shardkv/many-join-leave-unreliable', '5A', 0.2, 'scored'],
  ['shardkv/shutdown', '5A', 1, 'scored'],
  ['shardkv/progress-shutdown', '5A', 1, 'scored'],
  // Before 2025, the course treated this test as an optional challenge.
  ['shardkv/progress-join', '5A', 0.2, 'scored', { goSince: 2025 }],
  ['shardkv/one-clerk', '5A', 0.2, 'scored'],
  ['shardkv/many-clerks', '5A', 0.2, 'scored'],
  ['shardkv/one-clerk-unreliable', '5A', 1, 'scored'],
  ['shardkv/many-clerks-unreliable', '5A', 0.2, 'scored'],
  ['shardkv/join-leave', '5B', 1, 'scored'],
  // Before 2025, the controller did not move shards, because groups fetched them from each other.
  ['shardkv/recover-ctrler', '5B', 0.2, 'scored', { goSince: 2025 }],
  ['shardkv/concurrent-ctrlers', '5C', 1, 'scored', { goSince: 2025 }],
  ['shardkv/concurrent-ctrlers-unreliable', '5C', 1, 'scored', { goSince: 2025 }],
  ['shardkv/partition-ctrler-join', '5C', 1, 'scored', { goSince: 2025 }],
  ['shardkv/partition-recovery', '5C', 0.2, 'scored', { goSince: 2025 }],
  ['shardkv/partition-recovery-unreliable', '5C', 1, 'scored', { goSince: 2025 }],
  ['shardkv/partition-recovery-clerks', '5C', 0.2, 'scored', { goSince: 2025 }],
  ['shardkv/partition-recovery-clerks-unreliable', '5C', 0.2, 'scored', { goSince: 2025 }],

  // Faultlab's extra tests.
  ['shardkv/each-rpc', '5B', 0.2, 'scored'],
  ['shardkv/old-owner', '5A', 1, 'scored'],
  ['shardkv/lost-reply', '5A', 1, 'scored'],
  ['shardkv/deposed-put', '5A', 0.8, 'scored'],
  ['shardkv/slow-ctrler', '5C', 1, 'scored', { goSince: 2025 }],
  [
    'shardkv/any-stall',
    '5C',
    0.2,
    'scored',
    {
      goScenarios: [
        'shardkv/late-ctrler',
        'shardkv/late-requests',
        'shardkv/repeated-requests',
        'shardkv/late-while-frozen',
      ],
      goSince: 2025,
    },
  ],
  // This test, any-move-request and ctrler-crash need the group clerk or the controller's results,
  // which Go does not have.
  ['shardkv/any-crash', '5B', 0.2, 'none'],
  ['shardkv/any-request', '5A', 0.5, 'scored', { goScenarios: ['shardkv/any-version'] }],
  ['shardkv/any-move-request', '5A', 0.3, 'none'],
  // Before 2025, deleting a shard that has moved was an optional challenge.
  ['shardkv/growth', '5A', 0.1, 'unscored', { goSince: 2025 }],
  // This test, skipped-number and half-moved demand what the course does not, such as parallel
  // moves.
  ['shardkv/dead-destination', '5A', 1, 'none'],
  ['shardkv/join-leave-move', '5A', 1, 'scored'],
  ['shardkv/ctrler-crash', '5B', 1, 'none'],
  ['shardkv/long-outage', '5A', 0.2, 'scored'],
  ['shardkv/skipped-number', '5C', 0.2, 'none'],
  // Since 2025, a group ID (gid) cannot return with other servers: the tester derives server names
  // from the gid, and the skeleton caches one clerk per gid.
  ['shardkv/gid-again', '5A', 0.3, 'scored', { goUntil: 2024 }],
  ['shardkv/missed-changes', '5A', 1, 'scored', { goSince: 2025 }],
  ['shardkv/half-moved', '5A', 0.3, 'none'],
  ['shardkv/interrupted-moves', '5A', 1, 'scored'],
  // Every client is a Go program of its own, so fewer clients keep a run affordable.
  ['shardkv/chaos-3', '5C', 1, 'scored', { schedule: 'late-wakes', goSet: ['clients=4'] }],
  ['shardkv/chaos-3', '5C', 1, 'scored', { goSet: ['clients=4'] }],
  ['shardkv/chaos-5', '5C', 3, 'scored', { goSet: ['clients=4'] }],
];

export const ungradedTests: UngradedTests = {
  'shardkv/lost-leaders': { seeds: 10, isForSolutions: true },
  'shardkv/disk-errors': { seeds: 10, isForSolutions: true },
  'shardkv/long-shard': { seeds: 10 },
  'shardkv/scale': { skippedAs: 'very long' },
};
