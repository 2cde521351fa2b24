import type { Challenge, Lesson, Move, RunSpec } from '../../harness/index.ts';

/**
 * The lesson's run has a chain of three servers. Client c0 performs one initial operation, from
 * which it learns which server is the tail.
 */
const run: RunSpec = {
  scenario: 'chain/quiet',
  seed: '1',
  params: { clients: 1, operations: 1, keys: 1, chaosMs: 2500 },
};

const append = (atMs: number): Move => ({
  do: 'request',
  intent: { op: 'append', key: 'k0', thinkMs: 0 },
  atMs,
});

const challenge: Challenge = {
  title: 'Read a value that misses an acknowledged append',
  text:
    'In this chain, the head replies to updates. Make a client read a value that lacks an append ' +
    'which another client has already completed.',
  run,
  bug: 'CR1',
  goal: { check: 'linearizable' },
  maxMoves: 4,
  startMs: 100,
  hints: [
    'The head now replies before the tail has the update. Keep the update from reaching the tail.',
    'Pause the middle server, send an append, and then send a query.',
  ],
  diff: {
    file: 'systems/chain-replication/chain.ts',
    correct: 'answersUpdates: ({ isTail }) => isTail,',
    buggy: 'answersUpdates: ({ isHead }) => isHead,',
  },
  solution: [
    { do: 'pause', node: 's1', atMs: 100 },
    append(110),
    { do: 'request', intent: { op: 'get', key: 'k0', thinkMs: 0 }, atMs: 150 },
  ],
  debrief:
    'The head acknowledged the append while the tail, which serves queries, did not have it. In ' +
    'the correct protocol the same server replies to both, so a query sees every completed update.',
};

const cutOffS2: Move = { do: 'partition', sides: [['s2'], ['m0', 's0', 's1']], atMs: 200 };

export const cutOffTail: Lesson = {
  name: 'cut-off-tail',
  title: 'Replacing a tail that is still running',
  source: 'Chain replication §2, §3',
  text:
    'Updates enter at the head of the chain, and the tail ' +
    'replies. The paper assumes that a failed ' +
    'server has stopped. This lesson shows what is needed if the tail is only cut off.',
  run,
  steps: [
    {
      act: 'Send an update down the chain',
      change: { moves: [append(100)] },
      ask: {
        question: 'A client sends an update to the head, s0. Which server replies?',
        options: ['s0, the head', 's2, the tail', 'All three'],
        answer: 's2, the tail',
      },
      windowMs: [99, 125],
      say:
        'The update passes s0 and s1 before it reaches s2. ' +
        'When the tail replies, every server has ' +
        'the update, so no vote is needed.',
      highlight: [
        { message: 'update' },
        { message: 'forward', from: 's0' },
        { message: 'forward', from: 's1' },
        { message: 'reply', from: 's2', note: 'done' },
        { panel: 'Histories', indexes: [1], note: 'on every server before the reply' },
      ],
    },
    {
      act: 'Cut the tail off from the other servers',
      change: { moves: [append(100), cutOffS2, append(400)] },
      ask: {
        question: 'The master no longer hears from s2. When does it make s1 the tail?',
        options: ['As soon as s2 is late', 'After the lease of s2 has expired'],
        answer: 'After the lease of s2 has expired',
      },
      windowMs: [201, 640],
      say:
        's2 may still be replying to queries, so the master waits until its 300 ms lease has ' +
        'expired. Meanwhile c2 sends update 2, which cannot reach s2. Then s1 becomes the ' +
        'tail and replies to c2.',
      highlight: [
        { node: 's1', note: 'new tail' },
        { node: 's2', note: 'lease expired' },
        { message: 'reply', from: 's1', note: 'update 2 done' },
        { panel: 'Histories', ids: ['s2'], note: 's2 never got update 2' },
      ],
      shows: [{ node: 's1', fields: { role: 'tail', epoch: 2 }, byMs: 640 }],
    },
    {
      act: 'Remove the lease check',
      change: {
        scenario: 'chain/cut-off',
        params: { clients: 2, operations: 20 },
        specimen: 'CR3',
      },
      ask: {
        question: 'c0 is cut off with s2, which now replies without a lease. What does c0 read?',
        options: ['Nothing, because s2 learns that it was replaced', 'A stale value'],
        answer: 'A stale value',
      },
      windowMs: [560, 700],
      say:
        'The new tail acknowledges the append of c1, while ' +
        's2 keeps returning the old value to c0. ' +
        'No message can tell s2 that it was replaced. A lease stops it without a message.',
      highlight: [
        { node: 's2', note: 'still replies' },
        { message: 'reply', from: 's1', note: 'append done' },
        { message: 'reply', from: 's2', note: 'stale value' },
        { panel: 'Histories', ids: ['s2'], note: 's2 lacks updates 3 and 4' },
      ],
      reason: 'c1',
    },
  ],
  challenge,
};
