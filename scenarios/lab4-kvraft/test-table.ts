import type { TestRow, UngradedTests } from '../../framework/pack/test-table.ts';

/**
 * The tests that grade lab 4, starting with the course's. The course added the replicated state
 * machine in 2025. An official test has the weight 0.2 if each of its runs has over 20,000 events,
 * because shorter scenarios find the same bugs sooner.
 */
export const gradedTests: readonly TestRow[] = [
  ['rsm/basic', '4A', 1, 'scored', { goSince: 2025 }],
  ['rsm/concurrent', '4A', 1, 'scored', { goSince: 2025 }],
  ['rsm/leader-failure', '4A', 1, 'scored', { goSince: 2025 }],
  ['rsm/leader-partition', '4A', 1, 'scored', { goSince: 2025 }],
  ['rsm/restart-replay', '4A', 1, 'scored', { goSince: 2025 }],
  ['rsm/shutdown', '4A', 1, 'scored', { goSince: 2025 }],
  ['rsm/restart-submit', '4A', 1, 'scored', { goSince: 2025 }],
  ['kvraft/basic', '4B', 1, 'scored'],
  ['kvraft/speed', '4B', 1, 'scored'],
  ['kvraft/concurrent', '4B', 1, 'scored'],
  ['kvraft/unreliable', '4B', 1, 'scored'],
  ['kvraft/one-partition', '4B', 1, 'scored'],
  ['kvraft/many-partitions-one-client', '4B', 0.2, 'scored'],
  ['kvraft/many-partitions-many-clients', '4B', 0.2, 'scored'],
  ['kvraft/persist-one-client', '4B', 0.2, 'scored'],
  ['kvraft/persist-concurrent', '4B', 0.2, 'scored'],
  ['kvraft/persist-concurrent-unreliable', '4B', 1, 'scored'],
  ['kvraft/persist-partition', '4B', 0.2, 'scored'],
  ['kvraft/persist-partition-unreliable', '4B', 0.2, 'scored'],
  ['kvraft/persist-partition-unreliable-linearizable', '4B', 0.2, 'scored'],
  ['rsm/snapshot', '4C', 1, 'scored', { goSince: 2025 }],
  ['kvraft/snapshot-rpc', '4C', 1, 'scored'],
  // Editions before 2025 have no versioned put. Faultlab emulates it with appends, which makes
  // snapshots grow, so the size limits here and in kvraft/growth do not apply to those editions.
  ['kvraft/snapshot-size', '4C', 1, 'scored', { goSince: 2025 }],
  ['kvraft/snapshot-speed', '4C', 1, 'scored'],
  ['kvraft/snapshot-recover', '4C', 1, 'scored'],
  ['kvraft/snapshot-recover-many-clients', '4C', 0.2, 'scored'],
  ['kvraft/snapshot-unreliable', '4C', 1, 'scored'],
  ['kvraft/snapshot-unreliable-recover', '4C', 1, 'scored'],
  ['kvraft/snapshot-unreliable-recover-partition', '4C', 0.2, 'scored'],
  ['kvraft/snapshot-unreliable-recover-partition-linearizable', '4C', 0.2, 'scored'],

  // Faultlab's extra tests.
  ['kvraft/each-rpc', '4B', 0.2, 'scored'],
  ['kvraft/old-leader', '4B', 1, 'scored'],
  ['kvraft/deposed-put', '4B', 0.8, 'scored'],
  ['kvraft/leader-changes', '4B', 1, 'scored'],
  // A layer in Go cannot run on a scripted layer below it.
  ['rsm/any-raft', '4A', 1, 'scored', { goScenarios: ['rsm/deposed-under-way'] }],
  ['rsm/any-snapshot', '4C', 1, 'scored', { goScenarios: ['rsm/overtaken-by-snapshot'] }],
  // The course's clerk never gives up, which this test and the next need.
  ['kvraft/any-request', '4B', 1, 'scored', { goScenarios: ['kvraft/any-version'] }],
  ['kvraft/any-snapshot', '4C', 0.3, 'none'],
  // This test and kvraft/steady-load demand what the course does not, such as a timeout per call.
  ['kvraft/stuck-leader', '4B', 0.3, 'none'],
  ['kvraft/growth', '4C', 0.1, 'unscored', { goSince: 2025 }],
  ['kvraft/chaos-3', '4C', 1, 'scored', { schedule: 'late-wakes' }],
  ['kvraft/appends', '4B', 1, 'scored'],
  ['kvraft/chaos-5', '4C', 1, 'scored'],
  ['rsm/index-again', '4A', 1, 'scored'],
  ['kvraft/steady-load', '4B', 0.5, 'none'],
  ['kvraft/long-outage', '4B', 0.2, 'scored'],
  ['kvraft/chaos-3', '4C', 2, 'scored'],
  ['kvraft/lock-chaos', '4C', 1, 'scored'],
  // It measures the JavaScript heap.
  ['kvraft/memory', '4C', 1, 'none'],
];

export const ungradedTests: UngradedTests = {
  'kvraft/lost-leaders': { seeds: 10, isForSolutions: true },
  'kvraft/disk-errors': { seeds: 10, isForSolutions: true },
  'kvraft/everything-5': { seeds: 10 },
};
