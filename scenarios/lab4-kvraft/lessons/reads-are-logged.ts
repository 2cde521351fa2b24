import type { Lesson, Move, RunSpec } from '../../../framework/authoring/index.ts';
import { names } from '../../lab3-raft/lessons/script.ts';
import { SCRIPTED_TIMING } from '../../lab3-raft/timing.ts';
import { quietService } from '../cluster-view.ts';

const run: RunSpec = { ...quietService, params: { ...quietService.params, ...SCRIPTED_TIMING } };

const split: Move = {
  do: 'partition',
  sides: [
    ['s0', 'c0'],
    ['s1', 's2', 'c1'],
  ],
  atMs: 700,
};

/**
 * A lesson on why reads go through the log. Raft §8: "read-only operations ... would run the risk
 * of returning stale data".
 */
export const readsAreLogged: Lesson = {
  name: 'reads-are-logged',
  title: 'Raft 8: Reading from a replicated service',
  source: 'Raft §8, Lab 4',
  text:
    'A shop keeps its prices in a key/value service on three Raft servers. Once Bob has changed ' +
    'a price, no customer may see the old one. Writes go through the log. Reads change nothing, ' +
    'so can the leader simply reply from its own copy?',
  run: { ...run, moves: [split] },
  names: { ...names, k0: 'price', 'c1.0': '$5', 'c1.1': '$8' },
  steps: [
    {
      name: 'put',
      act: 'Set the price to $5',
      cast: [
        { nodes: ['s0', 's1', 's2'], text: 'Servers, each with a log and a copy of the keys.' },
        { nodes: ['c1'], text: 'The shopkeeper, who writes the price with put.' },
        { nodes: ['c0'], text: 'A customer, who reads it with get.' },
      ],
      windowMs: [555, 690],
      say:
        'The leader S1 appends each request to its log. When a majority stores the entry, it is ' +
        'committed. Each server then applies it to its copy, and S1 replies.',
      highlight: [
        { message: 'put', to: 's0' },
        { message: 'put.reply', from: 's0' },
        { panel: 'Keys on each replica', note: 'three equal copies' },
      ],
    },
    {
      name: 'partition',
      formerNumber: 1,
      act: 'Cut off the leader',
      setup:
        'The network is about to split. S1 and Ann are on one side, and the rest on the other.',
      ask: {
        question: 'How many servers will act as the leader?',
        options: ['None', 'One', 'Two'],
        answer: 'Two',
        whyNot: {
          None: 'S2 and S3 are a majority, so they can elect one of themselves.',
          One: 'S1 steps down only when it sees a higher term, and no message reaches it.',
        },
      },
      panels: ['Logs'],
      windowMs: [690, 1420],
      say:
        'The majority elects a leader for term 2. S1 hears nothing of it, and still acts as the ' +
        'leader of term 1. A leader can never be sure that it has not been replaced.',
      highlight: [{ node: 's0', note: 'deposed, but unaware' }],
      shows: [{ node: 's2', fields: { role: 'leader', term: 2 }, byMs: 1420 }],
    },
    {
      name: 'local-read',
      formerNumber: 3,
      act: 'Let a leader reply from its own copy',
      change: { bug: 'K11' },
      setup:
        'In this service, a leader replies to a get at once. Bob raises the price to $8 on the ' +
        'majority side, and gets his confirmation. After that, Ann asks S1.',
      windowMs: [2700, 3300],
      say: 'S1 replies with the last price that it knows, and cannot tell that it is out of date.',
      highlight: [
        { message: 'put.reply', to: 'c1', note: 'OK, the price is $8' },
        { message: 'get', from: 'c0', to: 's0' },
        { message: 'get.reply', to: 'c0', note: '$5' },
        { panel: 'Keys on each replica', ids: ['s0'], note: 'S1 is stale' },
      ],
      reason: 'k0',
      violation: 'Ann reads $5 after the change to $8 was confirmed.',
    },
    {
      name: 'logged-read',
      formerNumber: 2,
      act: 'Put reads into the log',
      setup:
        'Now S1 treats a get like a put, and appends it to its log. Bob raises the price again.',
      ask: {
        question: 'What does Ann read from S1?',
        options: ['Nothing', 'The old price, $5', 'The new price, $8'],
        answer: 'Nothing',
        whyNot: {
          'The old price, $5':
            'S1 replies only when the get is committed, which takes two servers.',
          'The new price, $8': 'That price has not crossed the partition.',
        },
      },
      windowMs: [1420, 2800],
      say:
        'S1 cannot commit the get, so Ann waits. Committing a read proves that a majority still ' +
        'accepted this leader after the read had arrived.',
      highlight: [
        { panel: 'Logs', ids: ['s0'], indexes: [3], note: "Ann's get is never committed" },
        { message: 'get', from: 'c0', to: 's0' },
        { message: 'put.reply', from: 's2', to: 'c1', note: 'OK, the price is $8' },
        { node: 'c0', note: 'still waiting' },
      ],
    },
    {
      name: 'heal',
      act: 'Heal the network',
      change: { moves: [split, { do: 'heal', atMs: 3000 }] },
      setup: 'Ann has kept trying the servers in turn.',
      windowMs: [2990, 3600],
      say:
        'S1 steps down, and Ann reaches the new leader, which returns $8. She had to wait, but ' +
        'never saw an outdated price. This guarantee is called linearizability.',
      highlight: [
        { message: 'get', from: 'c0', to: 's2' },
        { message: 'get.reply', from: 's2', to: 'c0' },
      ],
      shows: [{ node: 's0', fields: { role: 'follower', term: 2 }, byMs: 3600 }],
    },
  ],
  challenge: {
    title: 'Lose an acknowledged write',
    text:
      'This service acknowledges a put as soon as the leader has appended it to its log. ' +
      'Your goal is to make an acknowledged put disappear.',
    run,
    bug: 'K33',
    goal: {},
    maxMoves: 2,
    startMs: 600,
    hints: [
      'An entry that only the leader has can be overwritten by the next leader.',
      'Bob sends his second put at about 1.8 s. Let that put reach the leader, but cut the ' +
        'leader off from its followers.',
    ],
    milestones: [
      {
        text: 'A second leader is elected',
        isReached: ({ servers }) => servers.some(({ fields }) => Number(fields['term']) > 1),
      },
      {
        text: "The new leader's log lacks Bob's second put",
        isReached: ({ servers }) =>
          servers.some((server) => server.table('keys').get('k0')?.['version'] === 1),
      },
    ],
    diff: {
      file: 'kvsrv/replicated/server.ts',
      correct: 'submit: (rsm, request) =>\n  throughTheLog(rsm, request),',
      buggy: "submit(rsm, request) {\n  throughTheLog(rsm, request);\n  return { err: 'OK' };\n}",
    },
    solution: [{ do: 'partition', sides: [['s0'], ['s1', 's2']], atMs: 700 }],
    debrief:
      "The put was only in the old leader's log, and the new leader overwrote it. A server may " +
      'reply only after the entry is committed and applied.',
  },
};
