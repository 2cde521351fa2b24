import {
  CORRECT,
  type Lesson,
  longestWaitMs,
  multipleChoice,
  type RunSpec,
  scriptedSessions,
} from '../../framework/authoring/index.ts';

const write = (value: string, atMs: number) => ({ op: 'write', key: 'k0', value, atMs });
const read = (atMs: number) => ({ op: 'read', key: 'k0', atMs });

/** c0 writes while s2 is cut off from c0 and the other replicas. Later, c2 reads next to s2. */
function missedWrite(writeQuorum: number, readQuorum: number): Partial<RunSpec> {
  return {
    scenario: 'consistency/partition',
    params: { strength: 'eventual', checkedAs: 'linearizable', writeQuorum, readQuorum },
    edits: {
      withoutFaults: true,
      clients: scriptedSessions([0, write('park', 10)], [1], [2, read(200)]),
    },
    moves: [{ do: 'partition', sides: [['s2'], ['c0', 's0', 's1']], atMs: 0 }],
  };
}

/** c0 writes twice, c1 writes much later, and then c2 reads. */
const secondWriter: RunSpec['edits'] = {
  clients: scriptedSessions(
    [0, write('park', 10), write('cafe', 10)],
    [1, write('beach', 500)],
    [2, read(900)],
  ),
};

/** The write of c0 reaches only s0 in time. c1 then reads from s0 and s1, and c2 from s1 and s2. */
const slowWrite: Partial<RunSpec> = {
  scenario: 'consistency/partition',
  params: {
    strength: 'eventual',
    checkedAs: 'linearizable',
    writeQuorum: 2,
    readQuorum: 2,
    gossipMs: 1000,
  },
  edits: {
    withoutFaults: true,
    clients: scriptedSessions([0, write('park', 10)], [1, read(150)], [2, read(300)]),
    faults: [
      {
        id: 'slow write',
        kind: 'delay',
        atMs: 100,
        from: 'c0',
        to: ['s1', 's2'],
        extraMs: [600, 600],
      },
      { id: 'slow read', kind: 'delay', atMs: 0, from: 'c2', to: 's0', extraMs: [600, 600] },
    ],
  },
};

export const quorums: Lesson = {
  name: 'overlapping-quorums',
  title: 'What do overlapping quorums guarantee?',
  source: 'Bailis 2012',
  text:
    'Three replicas store the place of a meeting, and none of them is a leader. A client sends ' +
    'each request to all three, and waits for only some of the replies, a quorum. How many must ' +
    'it wait for, so that no one goes to the wrong place?',
  run: { scenario: 'consistency/second-writer', seed: '1' },
  names: { c0: 'Ann', c1: 'Bob', c2: 'Cleo', k0: 'place', null: 'empty' },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the replicas',
      cast: [
        {
          nodes: ['s0', 's1', 's2'],
          text: 'Replicas. Each keeps the value with the highest timestamp.',
        },
        {
          nodes: ['c0', 'c1', 'c2'],
          text: 'Clients in the US, Europe and Asia. Ann writes "park".',
        },
      ],
      change: { ...missedWrite(1, 1), params: { strength: 'eventual' } },
      panels: ['Replicas'],
      windowMs: [0, 70],
      say:
        'Ann waits for only one reply, so her write finishes within 1 ms. It also reaches ' +
        'Europe, but the replica in Asia is cut off.',
      highlight: [
        { message: 'store', from: 'c0' },
        { message: 'stored', from: 's0' },
        { panel: 'Replicas', ids: ['k0'] },
      ],
    },
    {
      name: 'one-reply',
      act: 'Wait for one reply',
      setup: 'Cleo reads the place, and also takes the first reply.',
      change: missedWrite(1, 1),
      windowMs: [199, 230],
      say:
        "The nearest replica replies first, and it has missed Ann's write. Ann's quorum and " +
        "Cleo's quorum have no replica in common.",
      highlight: [
        { message: 'fetch', from: 'c2' },
        { message: 'fetched', from: 's2' },
        { panel: 'Operations', ids: ['c2 #1'] },
      ],
      reason: 'must have held null',
      violation: "Ann's write had finished, but Cleo's later read did not see it.",
    },
    {
      name: 'two-replies',
      act: 'Wait for two replies',
      setup:
        'Both the write and the read now wait for two of the three replicas. Asia still misses ' +
        'the write.',
      change: missedWrite(2, 2),
      ask: multipleChoice(
        'Cleo gets "empty" from Asia and "park" from another replica. What does she do?',
        {
          'Ask the third one to break the tie':
            'This is not a vote. One reply with a newer timestamp is enough.',
          'Wait until the two agree': 'They cannot agree while Asia is cut off, and need not.',
          'Take the newer value': CORRECT,
        },
      ),
      windowMs: [199, 450],
      say:
        'Two sets of two out of three always share a replica. Every read therefore hears from a ' +
        'replica that has the last finished write.',
      highlight: [
        { message: 'fetched', to: 'c2' },
        { panel: 'Operations', ids: ['c2 #1'] },
      ],
    },
    {
      name: 'quorum-size',
      act: 'Change the size of the read quorum',
      change: missedWrite(2, 1),
      panels: ['Operations'],
      slider: {
        label: 'A read waits for',
        stops: [1, 2, 3].map((readQuorum) => ({
          label: `${readQuorum} of 3`,
          change: { params: { readQuorum } },
        })),
        initial: 1,
        measure: {
          label: "Duration of Cleo's read",
          unit: 'ms',
          read: (state) => longestWaitMs(state, 'read'),
        },
      },
      windowMs: [199, 450],
      say:
        'A read is as slow as the farthest replica that it waits for. Writes wait for two ' +
        'replicas here, so a read of one is fast but can be stale. The two sizes must add up to ' +
        'more than three.',
    },
    {
      name: 'own-counter',
      act: 'Let each client number its own writes',
      setup:
        'Quorums are two out of three, and each client uses its own counter as the timestamp. ' +
        'Ann writes "park" and then "cafe". Much later, Bob writes "beach".',
      change: { bug: 'CN8', edits: secondWriter },
      ask: multipleChoice('What does Cleo then read?', {
        "Ann's cafe": CORRECT,
        "Bob's beach": "Bob's first write has timestamp 1, and Ann's second has timestamp 2.",
        'It depends on her quorum':
          'All three replicas compare the same timestamps, and keep the same value.',
      }),
      windowMs: [0, 1100],
      say:
        "Every replica acknowledges Bob's write and discards it, because its timestamp is lower. " +
        'No quorum, however large, would return it.',
      highlight: [
        { message: 'store', from: 'c1', note: 'beach' },
        { panel: 'Replicas', ids: ['k0'], note: 'the beach is lost' },
      ],
      reason: 'had completed',
      violation: "Bob's write was the last to finish, but Cleo read Ann's older value.",
    },
    {
      name: 'read-first',
      act: 'Read the timestamp before writing',
      setup: 'A writer now asks a quorum for the highest timestamp, and uses the next one.',
      change: { edits: secondWriter },
      windowMs: [499, 1100],
      say:
        'Bob learns timestamp 2, and writes "beach" with timestamp 3. A write now takes two ' +
        'round trips, and Cleo reads the last finished write.',
      highlight: [
        { message: 'fetch', from: 'c1', to: 's0', note: 'highest timestamp?' },
        { message: 'store', from: 'c1', to: 's0', note: 'beach' },
        { panel: 'Operations', ids: ['c2 #1'] },
      ],
    },
    {
      name: 'slow-write',
      act: 'Read twice during a slow write',
      setup:
        'Ann\'s write of "park" has reached only s0 so far. Bob reads from s0 and s1, and gets ' +
        '"park". Cleo reads after that.',
      change: slowWrite,
      ask: multipleChoice('Can Cleo still get the old, empty value?', {
        "No, her quorum overlaps Bob's":
          "They may share only s1, and Bob's read did not change s1.",
        'Yes, from s1 and s2': CORRECT,
        "No, her quorum overlaps Ann's":
          'Ann does not have a quorum yet. The overlap covers only finished writes.',
      }),
      windowMs: [0, 550],
      say:
        'Overlapping quorums alone do not behave like one copy. For that, Bob would have to ' +
        'write the value back to a quorum before he returns it.',
      highlight: [
        { message: 'fetched', to: 'c2' },
        { panel: 'Replicas', ids: ['k0'], note: 'only the US has the new value' },
        { panel: 'Operations', ids: ['c1 #1', 'c2 #1'] },
      ],
      reason: 'client c2 read null',
      violation: 'Bob read "park", and Cleo read the older, empty value after that.',
    },
  ],
};
