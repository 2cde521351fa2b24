import type { Challenge, Lesson, Move, RunSpec } from '../../harness/index.ts';

const DEPOSIT = { op: 'write', steps: [{ key: 'k0', add: 1 }], thinkMs: 0 };
const PANEL = 'Newest log records';

/** The lesson's run has one protection group, and a client that commits the first transaction. */
const run: RunSpec = {
  scenario: 'aurora/quiet',
  seed: '1',
  params: { groups: 1, keys: 2, chaosMs: 3000 },
  edits: { clients: [{ id: 'c0', settings: {}, intents: [DEPOSIT] }] },
};

const deposit = (atMs: number): Move => ({ do: 'request', intent: DEPOSIT, atMs });
const crash = (atMs: number, ...nodes: string[]): Move[] =>
  nodes.map((node) => ({ do: 'crash', node, atMs }));

const challenge: Challenge = {
  title: 'Lose a committed transaction',
  text:
    'This writer commits after three acknowledgements instead of four. Make the next ' +
    'writer recover without a transaction that was acknowledged.',
  run,
  bug: 'AU1',
  goal: { check: 'the VDL never falls' },
  maxMoves: 3,
  startMs: 300,
  hints: [
    'Three nodes for the write and three for the recovery need not overlap.',
    'Cut w0, s0, s1 and s2 off from the other servers, and send a deposit at once.',
  ],
  diff: {
    file: 'systems/aurora/reference.ts',
    correct: '{ writeQuorum: 4, readQuorum: 3 }',
    buggy: '{ writeQuorum: 3, readQuorum: 3 }',
  },
  solution: [
    {
      do: 'partition',
      sides: [
        ['w0', 's0', 's1', 's2'],
        ['control', 'w1', 's3', 's4', 's5'],
      ],
      atMs: 300,
    },
    deposit(310),
  ],
  debrief:
    'w0 committed on s0, s1 and s2, and w1 recovered from the other three nodes. With a write ' +
    'quorum of four, every read quorum contains a node that has the record.',
};

export const zonePlusOne: Lesson = {
  name: 'zone-plus-one',
  title: 'Surviving a zone and one more node',
  source: 'Aurora §2.1, §4.3',
  text:
    'Aurora stores six copies of its log, two in each of three zones. It writes to four and ' +
    'reads from three. This lesson shows which failures those numbers tolerate.',
  run,
  steps: [
    {
      act: 'Fail zone C',
      change: { moves: [...crash(290, 's4', 's5'), deposit(300)] },
      ask: {
        question: 'Both nodes of zone C are down. Can the writer still commit?',
        options: ['Yes', 'No'],
        answer: 'Yes',
      },
      windowMs: [299, 310],
      say:
        'The writer sends the records to all six nodes, and waits for only four. Zones A and B ' +
        'are a write quorum, so the VDL advances and the client gets its reply.',
      highlight: [{ message: 'store.reply' }, { panel: PANEL, ids: ['volume'] }],
      shows: [{ node: 'w0', fields: { vdl: 104 }, byMs: 310 }],
    },
    {
      act: 'Repeat the write with one more node down',
      change: { moves: [...crash(290, 's3', 's4', 's5'), deposit(300)] },
      ask: {
        question:
          'The run starts over, and this time s3 is also down before the write. Can the writer ' +
          'commit?',
        options: ['Yes', 'No'],
        answer: 'No',
      },
      windowMs: [299, 330],
      say:
        'This time only three nodes store LSN 103 and 104, which is one too few. The records ' +
        'never become durable, so the VDL stays at 102 and the client waits.',
      highlight: [
        { node: 'w0', note: 'needs a fourth ack' },
        { panel: PANEL, ids: ['volume'] },
        { message: 'store.reply' },
      ],
    },
    {
      act: 'Lose the writer as well',
      change: {
        moves: [
          ...crash(290, 's4', 's5'),
          deposit(300),
          ...crash(310, 's0', 's1', 's2', 'w0'),
          { do: 'restart', node: 's4', atMs: 660 },
          { do: 'restart', node: 's5', atMs: 660 },
        ],
      },
      ask: {
        question:
          'Back to step 1. After the commit on s0 to s3, the writer, zone A and s2 fail, and ' +
          'zone C returns. Does the new writer find the commit?',
        options: ['Yes', 'No, because only one node has it'],
        answer: 'Yes',
      },
      windowMs: [309, 760],
      say:
        'Any three nodes include one of the four that stored the ' +
        'commit. w1 gets the records from s3 and copies ' +
        'them to the others. It accepts new transactions only when a fourth node returns.',
      highlight: [
        { node: 's3', note: 'in both quorums' },
        { node: 'w1', note: 'found LSN 104' },
        { message: 'fence.reply', from: 's3', note: 'records up to 104' },
      ],
      shows: [{ node: 'w1', fields: { role: 'recovering', vdl: 104 }, byMs: 760 }],
    },
  ],
  challenge,
};
