import type { TestRow, UngradedTests } from '../../framework/pack/test-table.ts';

/** The tests that grade lab 2, starting with the course's. The course added the lock in 2025. */
export const gradedTests: readonly TestRow[] = [
  ['kv/reliable-put', '2', 1, 'scored'],
  ['kv/put-concurrent-reliable', '2', 1, 'scored'],
  // This test and the next measure the JavaScript heap.
  ['kv/memory-many-clerks', '2', 1, 'none', { goSince: 2026 }],
  ['kv/memory-many-clerks-2025', '2', 1, 'none', { goSince: 2025, goUntil: 2025 }],
  ['kv/unreliable-net', '2', 1, 'scored'],
  ['lock/basic', '2', 1, 'scored', { goSince: 2025 }],
  ['lock/nested', '2', 1, 'scored', { goSince: 2026 }],
  ['lock/one-client-reliable', '2', 1, 'scored', { goSince: 2025 }],
  ['lock/many-clients-reliable', '2', 1, 'scored', { goSince: 2025 }],
  ['lock/one-client-unreliable', '2', 1, 'scored', { goSince: 2025 }],
  ['lock/many-clients-unreliable', '2', 1, 'scored', { goSince: 2025 }],

  // Faultlab's extra tests.
  ['kv/each-rpc', '2', 0.2, 'scored'],
  // A lock in Go cannot run on a scripted clerk.
  ['lock/any-outcome', '2', 0.4, 'scored', { goScenarios: ['lock/lost-puts'] }],
  // The course's server cannot survive a crash.
  ['lock/chaos', '2', 12, 'scored', { goScenarios: ['lock/in-memory'] }],
  // The course's clerk never gives up.
  ['kv/any-request', '2', 1, 'scored', { goScenarios: ['kv/any-version'] }],
  // The course's server keeps its data in memory, so Go has no use for this or the crash points.
  ['kv/growth', '2', 0.1, 'none'],
  ['kv/chaos', '2', 5, 'scored', { goScenarios: ['kv/in-memory'] }],
  ['kv/crash-points', '2', 5, 'none'],
];

export const ungradedTests: UngradedTests = {
  'kv/disk-errors': { seeds: 10, isForSolutions: true },
};
