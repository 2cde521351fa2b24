import {
  CORRECT,
  type Lesson,
  type Move,
  type Slider,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { crash, deposit, run } from './lesson-runs.ts';

const PANEL = 'Newest log records';
const panels = [PANEL];

const restart = (atMs: number, ...nodes: string[]): Move[] =>
  nodes.map((node) => ({ do: 'restart', node, atMs }));

const slowNodes: Slider = {
  label: 'Slow storage nodes',
  stops: [0, 1, 2, 3, 4].map((count) => ({
    label: `${count} of 6`,
    change: {
      edits: {
        ...run.edits,
        faults: ['s5', 's4', 's3', 's2']
          .slice(0, count)
          .map((from) => ({ id: from, kind: 'delay', from, extraMs: [50, 50], atMs: 290 })),
      },
    },
  })),
  initial: 2,
  measure: {
    label: 'Time to commit',
    unit: 'ms',
    read({ operations }) {
      const { fromMs, untilMs } = operations.find(({ client }) => client === 'c1')!;
      return untilMs! - fromMs;
    },
  },
};

export const zonePlusOne: Lesson = {
  name: 'zone-plus-one',
  title: 'Surviving the loss of a data centre, and one more disk',
  source: 'Aurora §2.1, §4.3',
  text:
    "A bank's database must never lose a deposit that it has confirmed. But a whole data centre, " +
    'called a zone, can burn down, and in a large fleet some other disk is always broken too. ' +
    "Amazon's Aurora keeps six copies of every change, two in each of three zones.",
  run,
  names: { c0: 'Ann', c1: 'Bob', k0: 'balance' },
  steps: [
    {
      name: 'cast',
      act: 'Meet the machines',
      panels,
      cast: [
        {
          nodes: ['w0', 'w1'],
          text: 'Database servers. One is the writer, and the other stands by.',
        },
        {
          nodes: ['s0', 's1', 's2', 's3', 's4', 's5'],
          text: 'Storage nodes. Each keeps the log: a numbered list of changes.',
        },
        {
          nodes: ['control', 'r0'],
          text: 'One appoints the writer. The other serves extra reads.',
        },
        { nodes: ['c0'], text: 'A customer.' },
      ],
      windowMs: [33, 38],
      say:
        'Ann has deposited 50 into an account that held 100. This made two log records: the new ' +
        'balance, and a receipt that lets the writer recognize a repeated request.',
      highlight: [
        { message: 'transact', to: 'w0', note: 'deposit 50' },
        { panel: PANEL, ids: ['change'] },
      ],
    },
    {
      name: 'zone',
      formerNumber: 1,
      act: 'Fail zone C',
      panels,
      change: { moves: [...crash(290, 's4', 's5'), deposit(300)] },
      setup:
        'Bob deposits 50. The writer sends its records to all six storage nodes, but zone C has ' +
        'lost power.',
      ask: multipleChoice('When does the writer confirm the deposit?', {
        'When all six nodes have stored it':
          'Then a single broken node would stop the whole database.',
        'When four nodes have stored it': CORRECT,
        'When one node has stored it':
          'If that one disk failed, a confirmed deposit would be gone.',
      }),
      windowMs: [299, 310],
      say:
        'Four copies are enough. This number is the write quorum. The records are now durable, ' +
        'and the writer confirms, or commits, the deposit. Losing a zone does not even slow it ' +
        'down.',
      highlight: [
        { message: 'store.reply' },
        { message: 'transact.reply' },
        { panel: PANEL, ids: ['state'], note: 'four copies' },
      ],
      shows: [{ node: 'w0', fields: { vdl: 104 }, byMs: 310 }],
    },
    {
      name: 'slow',
      act: 'Slow down some storage nodes',
      panels,
      change: { moves: [deposit(300)] },
      setup: 'All nodes are up, but some are overloaded, and reply 50 ms late.',
      slider: slowNodes,
      windowMs: [299, 360],
      highlight: [{ message: 'transact.reply' }],
      say:
        'The writer waits only for the fastest four, so two slow nodes cost nothing. A third one ' +
        'makes every commit as slow as itself. A quorum hides slow nodes just as it hides dead ' +
        'ones.',
    },
    {
      name: 'three-copies',
      act: 'Settle for three copies',
      panels,
      change: {
        bug: 'AU1',
        moves: [
          ...crash(290, 's3', 's4', 's5'),
          deposit(300),
          ...crash(310, 's0', 's1', 's2', 'w0'),
          ...restart(660, 's3', 's4', 's5'),
        ],
      },
      setup:
        "Why not three? With that rule, Bob's deposit commits on s0, s1 and s2 while the others " +
        'are down. Then those three fail, along with the writer, and the others return. The ' +
        'standby asks three nodes for the log.',
      ask: multipleChoice('What does the standby conclude?', {
        'The deposit never happened': CORRECT,
        'It must wait for a fourth node':
          'Aurora recovers from any three nodes, so that it survives losing the other three.',
        'The deposit is there': 's3, s4 and s5 were down when it was written.',
      }),
      windowMs: [309, 760],
      askAtMs: 660.1,
      say:
        'The three nodes that stored the deposit and the three that the standby asked have no ' +
        'node in common. Nothing tells the standby that a record is missing.',
      highlight: [
        { message: 'fence.reply', note: 'no deposit' },
        { panel: PANEL, ids: ['s3', 's4', 's5'], note: 'none has the deposit' },
      ],
      reason: 'recovered the log only up to LSN 102',
      violation: "Bob's deposit was confirmed, but the new writer's log does not contain it.",
    },
    {
      name: 'three-down',
      formerNumber: 2,
      act: 'Deposit on real Aurora with three nodes down',
      panels,
      change: { moves: [...crash(290, 's3', 's4', 's5'), deposit(300)] },
      setup: 'The run starts over with the real quorum of four. Zone C and s3 are down.',
      ask: multipleChoice('What does Bob hear?', {
        'Committed, since half have it': 'Half is the design that just lost a deposit.',
        'Failed, and the records are erased':
          'The records stay, and commit if a fourth node stores them.',
        'Nothing for now': CORRECT,
      }),
      windowMs: [299, 330],
      say:
        'Only three nodes store the records, so the writer keeps Bob waiting. With a zone and ' +
        'one more node down, Aurora accepts no writes. But it can still read every confirmed ' +
        'deposit from the three remaining nodes, as the next step shows.',
      highlight: [
        { node: 'w0', note: 'needs a fourth copy' },
        { panel: PANEL, ids: ['state'] },
        { message: 'store.reply' },
      ],
    },
    {
      name: 'takeover',
      formerNumber: 3,
      act: 'Crash the writer after a commit',
      panels,
      change: {
        moves: [
          ...crash(290, 's4', 's5'),
          deposit(300),
          ...crash(310, 's0', 's1', 's2', 'w0'),
          ...restart(660, 's4', 's5'),
        ],
      },
      setup:
        "Bob's deposit commits on s0 to s3 while zone C is down. Then the writer, zone A and s2 " +
        'fail, and zone C returns. Of the three running nodes, only s3 has the deposit.',
      ask: multipleChoice('What does the standby do with the deposit?', {
        'Drops it: two of three lack it':
          'This is no vote. One copy may be all that is left of a confirmed deposit.',
        'Keeps it, and makes more copies': CORRECT,
        'Asks Bob to send it again': 'Bob already has his confirmation, and may be gone.',
      }),
      windowMs: [309, 760],
      askAtMs: 660.1,
      say:
        'Three nodes are the read quorum. Four plus three is more than six, so any three include ' +
        'one that stored the deposit. w1 copies it to s4 and s5. New deposits must wait for a ' +
        'fourth node.',
      highlight: [
        { node: 's3', note: 'in both quorums' },
        { message: 'fence.reply', from: 's3', note: 'the deposit' },
        { message: 'store', to: 's4', note: 'copy' },
        { message: 'store', to: 's5', note: 'copy' },
      ],
      shows: [{ node: 'w1', fields: { role: 'recovering', vdl: 104 }, byMs: 760 }],
    },
    {
      name: 'new-disks',
      act: 'Replace the disks of a zone and one more node',
      panels,
      change: {
        edits: {
          ...run.edits,
          faults: [
            {
              id: 'wipe',
              kind: 'crash',
              wipe: true,
              node: ['s3', 's4', 's5'],
              atMs: 300,
              untilMs: 320,
            },
          ],
        },
      },
      setup:
        's3, s4 and s5 are destroyed, and return with empty disks. They must get the log back ' +
        'before they can count in a quorum.',
      ask: multipleChoice('From how many nodes must each of them copy?', {
        'From three': CORRECT,
        'From any one': 'One node may have missed records that committed on four others.',
        'From four': 'Only three are left. Aurora is designed to recover from exactly this.',
      }),
      windowMs: [299, 420],
      askAtMs: 301,
      say:
        'Any one copy may have gaps, but a read quorum has every commit. After the repair there ' +
        'are six copies again, and writes can continue.',
      highlight: [
        { message: 'copy.reply', to: 's3' },
        { node: 's3', note: 'repaired' },
        { panel: PANEL, ids: ['s3', 's4', 's5'] },
      ],
      shows: [{ node: 's3', fields: { role: 'repaired' }, byMs: 420 }],
    },
  ],
  challenge,
};
