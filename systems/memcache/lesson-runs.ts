/** The runs, moves and helpers of the lesson and its challenge. */
import { type RunSpec, scriptedSessions } from '../../framework/authoring/index.ts';
import { read, write } from './scenarios.ts';

export const run: RunSpec = { scenario: 'memcache/stale-set', seed: '1' };

/**
 * A run in which client c0 in the US writes a key, and client c1 in Europe reads the key before the
 * write has reached the European database.
 */
export const laggingReplica: Partial<RunSpec> = {
  scenario: 'memcache/lagging-replica',
  params: { clusters: 1 },
  edits: {
    clients: scriptedSessions([0, write('Ann', 100)], [1, read(300)]),
  },
};

/** A run in which c2 and c3 read a key while the slow reader c1 holds its lease. */
export const slowFill: Partial<RunSpec> = {
  scenario: 'memcache/stale-values',
  params: { chaosMs: 1000 },
  edits: {
    clients: scriptedSessions(
      [0, write('Ann', 10), read(30), write('Bob', 200)],
      [0, read(300)],
      [0, read(310)],
      [0, read(310)],
    ),
  },
};

/** A run without faults, in which c1 reads twice before c0 writes. */
export const ordinary: Partial<RunSpec> = {
  edits: {
    withoutFaults: true,
    clients: scriptedSessions([0, write('Ann', 10), write('Bob', 100)], [0, read(50), read(70)]),
  },
};

/** A run in which six clients miss one key, while each reply of the database takes 80 ms longer. */
export const herd: Partial<RunSpec> = {
  edits: {
    withoutFaults: true,
    faults: [{ id: 'slow database', kind: 'delay', atMs: 200, from: 'us-db', extraMs: [80, 80] }],
    clients: scriptedSessions(
      [0, write('Ann', 10)],
      ...[300, 310, 320, 330, 340, 350].map((atMs) => [0, read(atMs)] as const),
    ),
  },
};
