import {
  type Challenge,
  type ClusterState,
  completedOperations,
  textRequest,
} from '../../framework/authoring/index.ts';

/** Returns the length of the value that each read returned, in the order in which they started. */
function readLengths(state: ClusterState): number[] {
  return completedOperations(state, 'get').map(
    ({ output }) => (output as { value: string }).value.length,
  );
}

export const challenge: Challenge = {
  title: 'Read a value that then disappears',
  text:
    'These buggy replicas reply to a read without waiting until the value is committed. Make one ' +
    'read return an appended value, and a later read return the old value.',
  run: {
    scenario: 'grove/quiet',
    seed: '1',
    params: { servers: 2, spares: 0, clients: 1, operations: 1, keys: 1, silenceMs: 5000 },
  },
  bug: 'GK1',
  goal: { check: 'the history is linearizable' },
  maxMoves: 8,
  startMs: 300,
  hints: [
    'Both replicas need a valid lease to serve reads, but the append must reach only one of them.',
    'Separate s0 from s1, send an append, and then send several reads. Each read goes to a ' +
      'random replica.',
  ],
  names: {
    c0: 'Ann',
    c1: 'Bob',
    c2: 'Cleo',
    c3: 'Dan',
    c4: 'Eve',
    c5: 'Finn',
    c6: 'Gus',
    k0: 'cart',
    'c1.0': 'milk',
  },
  milestones: [
    {
      text: 'A read returns an appended value',
      isReached: (state) => readLengths(state).some((length) => length > 0),
    },
    {
      text: 'A later read returns an older value',
      isReached: (state) =>
        readLengths(state).some((length, i, all) => i > 0 && length < all[i - 1]!),
    },
  ],
  diff: {
    file: 'systems/grove/rules.ts',
    correct: 'readsAfter: ({ index }) => index,',
    buggy: 'readsAfter: () => -1,',
  },
  solution: [
    { do: 'partition', sides: [['s0'], ['s1']], atMs: 300 },
    textRequest('append', 310),
    ...[330, 350, 370, 390, 410].map((atMs) => textRequest('get', atMs)),
  ],
  debrief:
    'The primary returned an appended value that the backup had not received, and the backup ' +
    'then returned the old value. A correct replica delays its reply until the value is ' +
    'committed.',
};
