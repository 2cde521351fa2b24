import type { Challenge, Lesson, Move, RunSpec } from '../../harness/index.ts';

/**
 * The lesson's run has three servers. Client c0 proposes the value c0.0 at server s0, and every
 * message takes 0.5 ms.
 */
const run: RunSpec = { scenario: 'paxos/quiet', seed: '1', params: { waitMs: 50 } };

const dropAcceptTo = (to: string): Move => ({ do: 'drop', from: 's0', to, type: 'accept', n: 0 });

const proposeAtS2 = (atMs: number): Move => ({
  do: 'request',
  intent: { op: 'propose', seq: 0, server: 's2', thinkMs: 0 },
  atMs,
});

const crashS0: Move = { do: 'crash', node: 's0', atMs: 2.2 };

const challenge: Challenge = {
  title: 'Propose a value that contradicts the chosen one',
  text:
    'This proposer adopts the first accepted value that it hears of, not the highest-numbered ' +
    'one. Make a server propose one value after a different value has been chosen.',
  run,
  bug: 'PX2',
  goal: { check: 'a majority allows each proposal' },
  maxMoves: 6,
  hints: [
    'The bug matters only if two acceptors have accepted different values.',
    'A proposer gets its own promise first. Let only s0 accept c0.0.',
    'While s0 is down, let s1 and s2 choose another value. Then restart s0.',
  ],
  diff: {
    file: 'systems/paxos/consensus.ts',
    correct: 'const [highest] = accepted.toSorted((a, b) => compare(b.n, a.n));',
    buggy: 'const [highest] = accepted;',
  },
  solution: [
    dropAcceptTo('s1'),
    dropAcceptTo('s2'),
    { do: 'crash', node: 's0', atMs: 10 },
    proposeAtS2(20),
    { do: 'restart', node: 's0', atMs: 100 },
  ],
  debrief:
    'The promises reported two values: c0.0, which only s0 had accepted, and the chosen c1.0, ' +
    'with a higher number. Only the highest-numbered one can have been chosen.',
};

export const chosenValue: Lesson = {
  name: 'chosen-for-good',
  title: 'A value can be chosen before any server knows it',
  source: 'Paxos Made Simple §2.2, §2.5',
  text:
    'A value is chosen as soon as a majority has accepted it, even if no server has found out ' +
    'yet. This lesson shows what keeps the next proposer from choosing a different value.',
  run,
  steps: [
    {
      act: 'Let s0 propose a value',
      ask: {
        question: 's0 proposes c0.0 to three acceptors. When is that value chosen?',
        options: ['When two have promised', 'When two have accepted', 'When s0 announces it'],
        answer: 'When two have accepted',
      },
      windowMs: [0, 2.2],
      say:
        'All three acceptors have accepted proposal 1.0, so c0.0 is chosen. Their replies are ' +
        'still on their way, so no server knows that yet.',
      highlight: [
        { panel: 'Proposals', note: 'chosen, but not yet learned' },
        { message: 'accepted' },
      ],
    },
    {
      act: 'Crash s0 before it learns the result',
      change: { moves: [dropAcceptTo('s2'), crashS0, proposeAtS2(3)] },
      ask: {
        question: 'Only s0 and s1 accepted c0.0. Now s2 wants c1.0. Which value does it propose?',
        options: ['c0.0', 'c1.0', 'None, until s0 restarts'],
        answer: 'c0.0',
      },
      windowMs: [2.1, 5.7],
      say:
        'Any majority includes an acceptor of the chosen value. Here s1 reports c0.0 in its ' +
        'promise, so s2 must propose c0.0 instead of its own value.',
      highlight: [
        { message: 'promise', from: 's1', to: 's2', note: 'I have accepted c0.0' },
        { message: 'accept', from: 's2', to: 's1', note: 'accept c0.0 as 2.2' },
        { panel: 'Proposals', note: 'both proposals have the same value' },
      ],
      shows: [{ node: 's2', fields: { learned: 0 }, byMs: 5.7 }],
    },
    {
      act: 'Lose both accept requests',
      change: { moves: [dropAcceptTo('s1'), dropAcceptTo('s2'), crashS0, proposeAtS2(3)] },
      ask: {
        question: 'This time only s0 accepted c0.0 before it crashed. Which value is chosen?',
        options: ['c0.0', 'c1.0', 'None, until s0 restarts'],
        answer: 'c1.0',
      },
      windowMs: [2.1, 5.7],
      say:
        's1 and s2 have accepted nothing, which proves that no value is chosen. Their promises ' +
        'also keep proposal 1.0 from ever reaching a majority, so s2 may propose its own value.',
      highlight: [
        { panel: 'Acceptors', ids: ['s0'], note: 'accepted, but never chosen' },
        { message: 'promise', from: 's1', to: 's2', note: 'I have accepted nothing' },
        { message: 'accept', from: 's2', to: 's1', note: 'accept c1.0 as 2.2' },
      ],
      shows: [{ node: 's2', fields: { learned: 0 }, byMs: 5.7 }],
    },
    {
      act: 'Let acceptors reply before they save',
      change: {
        specimen: 'PX1',
        moves: [dropAcceptTo('s2'), crashS0, proposeAtS2(3)],
        edits: {
          faults: [
            {
              id: 'forget',
              kind: 'crash-point',
              node: 's1',
              point: 'acceptor:before-save',
              nth: 2,
              atMs: 0,
              downMs: 1,
            },
          ],
        },
      },
      ask: {
        question: 's1 accepts c0.0, but restarts before saving that. What does s2 propose now?',
        options: ['c0.0', 'c1.0'],
        answer: 'c1.0',
      },
      windowMs: [1.9, 5.2],
      say:
        's0 and s1 chose c0.0, but s1 has forgotten its part. Its promise reports nothing, so s1 ' +
        'and s2 choose a second value. Majorities help only if acceptors remember.',
      highlight: [
        { panel: 'Proposals', note: 'two values are chosen' },
        { node: 's1', note: 'forgot c0.0' },
        { message: 'promise', from: 's1', to: 's2', note: 'I have accepted nothing' },
        { message: 'accept', from: 's2', to: 's1', note: 'accept c1.0 as 2.2' },
      ],
      reason: '"c0.0" was chosen, then "c1.0"',
    },
  ],
  challenge,
};
