import type { TestRow, UngradedTests } from '../../framework/pack/test-table.ts';

/** The tests that grade lab 1, starting with the course's. */
export const gradedTests: readonly TestRow[] = [
  ['mapreduce/wc', '1', 1, 'scored'],
  ['mapreduce/indexer', '1', 1, 'scored'],
  ['mapreduce/map-parallelism', '1', 1, 'scored'],
  ['mapreduce/reduce-parallelism', '1', 1, 'scored'],
  ['mapreduce/job-count', '1', 1, 'scored', { goSince: 2021 }],
  ['mapreduce/early-exit', '1', 1, 'scored', { goSince: 2021 }],
  ['mapreduce/crash', '1', 1, 'scored'],

  // Faultlab's extra tests.
  ['mapreduce/each-rpc', '1', 0.2, 'scored'],
  ['mapreduce/chaos-shared', '1', 3, 'scored'],
  ['mapreduce/long-job', '1', 1, 'scored'],
  ['mapreduce/any-pairs', '1', 1, 'scored'],
  // The course's workers share one disk that loses nothing, and its task timeout is fixed. That
  // rules out the remaining tests for Go.
  ['mapreduce/chaos-local', '1', 3, 'none'],
  ['mapreduce/dead-worker', '1', 1, 'none'],
  ['mapreduce/any-duration', '1', 0.3, 'none'],
  ['mapreduce/growth', '1', 0.1, 'none'],
  ['mapreduce/unsynced-shared', '1', 0.5, 'none'],
  ['mapreduce/unsynced-local', '1', 0.5, 'none'],
  ['mapreduce/moved-outputs', '1', 3, 'none'],
];

export const ungradedTests: UngradedTests = {
  'mapreduce/disk-errors': { seeds: 10, isForSolutions: true },
  'mapreduce/known-output': { seeds: 20 },
  'mapreduce/power-cuts': { seeds: 10 },
  'mapreduce/cluster-sort': { skippedAs: 'a measurement' },
};
