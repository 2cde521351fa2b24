import type { CourseFigure } from '../../framework/pack/pack.ts';

/**
 * The measurements of the course's own solution, from the sample test output in the 2025 handout of
 * lab 2. The tests that were added in 2026 have no measurements. Those of the memory test are for
 * its 2025 version, which has 100,000 clerks.
 */
export const courseFigures: Readonly<Record<string, CourseFigure>> = {
  TestReliablePut: { seconds: 0, calls: 5 },
  TestPutConcurrentReliable: { seconds: 3.1, calls: 106_647 },
  TestMemPutManyClientsReliable2025: { seconds: 8, calls: 100_000 },
  TestUnreliableNet: { seconds: 7.6, calls: 251 },
  TestOneClientReliable: { seconds: 2, calls: 968 },
  TestManyClientsReliable: { seconds: 2.1, calls: 10_789 },
  TestOneClientUnreliable: { seconds: 2.3, calls: 70 },
  TestManyClientsUnreliable: { seconds: 3.6, calls: 908 },
};
