import type { Challenge, Lesson, Move } from '../../harness/index.ts';

const delayPrepareFrom = (from: string): Move => ({
  do: 'delay',
  from,
  to: 'r3',
  type: 'prepare',
  n: 0,
});

const challenge: Challenge = {
  title: 'Make a replica vote in a view that it has left',
  text:
    'These replicas still process prepares during a view change. Their timeout is 50 ms. Make ' +
    'one of them send a commit for view 0 after it has asked for view 1.',
  run: { scenario: 'pbft/quiet', seed: '1', params: { timeoutMs: 50, repeatMs: 200 } },
  bug: 'PB8',
  goal: { check: 'who has left a view is silent in it' },
  maxMoves: 3,
  hints: [
    'A backup starts its timer when it accepts the pre-prepare. Let that timer expire.',
    'Delay both prepares that are on their way to r3.',
  ],
  diff: {
    file: 'systems/pbft/replica.ts',
    correct: 'if (view < log.view || !proofs.isInRange(n, log.h)) return;',
    buggy: 'if (!proofs.isInRange(n, log.h)) return;',
  },
  solution: [delayPrepareFrom('r1'), delayPrepareFrom('r2')],
  debrief:
    'The view change of r3 said that nothing had prepared, but r3 then sent a commit. With such ' +
    'commits a request can execute in view 0, while view 1 gives its number to another request.',
};

export const twoFacedPrimary: Lesson = {
  name: 'two-faced-primary',
  title: 'A primary that proposes two requests for one number',
  source: 'PBFT §4.2, §4.4',
  text:
    'Four replicas execute requests in the order that the primary chooses. A faulty primary can ' +
    'sign different orders for different backups, and no backup can detect that on its own.',
  run: { scenario: 'pbft/two-faced', seed: '1', params: { clients: 2, operations: 2, keys: 1 } },
  steps: [
    {
      act: 'Follow one request',
      change: { scenario: 'pbft/quiet', params: {} },
      ask: {
        question: 'One of the four replicas may lie. How many equal replies does the client need?',
        options: ['One', 'Two', 'Three'],
        answer: 'Two',
      },
      windowMs: [0, 2.6],
      say:
        'The replicas need three votes to agree on the request. The client needs only two ' +
        'equal replies, because at least one of the two comes from a correct replica. Here, ' +
        'all four have replied.',
      highlight: [
        { message: 'reply', note: 'reply' },
        { panel: 'Replies', note: 'two of these four would be enough' },
      ],
      shows: [{ node: 'r3', fields: { executed: 1 }, byMs: 2 }],
    },
    {
      act: 'Let the primary lie',
      ask: {
        question:
          'r0 proposes request #1 as number 2 to r1, but request #0 to r2 and r3. Which of them ' +
          'can prepare?',
        options: ['Both', 'Only #0', 'Only #1'],
        answer: 'Only #0',
      },
      windowMs: [0, 1],
      say:
        'A request prepares only with the votes of three replicas, and a correct replica ' +
        'votes for one request per number. #1 has only the votes of r0 and r1, so it can ' +
        'never commit as number 2.',
      highlight: [
        { message: 'pre-prepare', from: 'r0', to: 'r1', note: 'number 2 is #1' },
        { message: 'pre-prepare', from: 'r0', to: 'r2', note: 'number 2 is #0' },
        { message: 'pre-prepare', from: 'r0', to: 'r3', note: 'number 2 is #0' },
        { panel: 'Sequence numbers', indexes: [2] },
        { panel: 'Votes', note: 'only #0 has a quorum' },
      ],
    },
    {
      act: 'Let the backups time out',
      ask: {
        question:
          'The lies of r0 put request #0 at the numbers 1 to 3, and leave #1 and #2 unexecuted. ' +
          'What do the backups do?',
        options: ['They skip those requests', 'They replace the primary'],
        answer: 'They replace the primary',
      },
      windowMs: [150, 153.6],
      say:
        'A backup that waits too long asks for the next view. Three such view changes are ' +
        'enough for r1 to start view 1. It proposes the numbers 1 to 3 again, because they may ' +
        'have committed, and then #1 and #2. Request #0 executes only once, and the replies so ' +
        'far are for it.',
      highlight: [
        { node: 'r1', note: 'new primary' },
        { message: 'view-change', to: 'r1' },
        {
          panel: 'Sequence numbers',
          ids: ['r1', 'r2', 'r3'],
          indexes: [4, 5],
          note: 'the waiting requests, proposed by r1',
        },
        { panel: 'Votes', ids: ['View change to 1'] },
      ],
      shows: [{ node: 'r1', fields: { view: 1, phase: 'primary' }, byMs: 153.6 }],
    },
    {
      act: 'Let a backup accept both requests',
      change: { specimen: 'PB5' },
      ask: {
        question: 'A backup now sends prepares for both requests. Can both reach a quorum?',
        options: ['Yes', 'No, because quorums overlap'],
        answer: 'Yes',
      },
      windowMs: [0, 3],
      say:
        'Any two quorums share a correct replica, but that helps only if it votes once. r2 ' +
        'votes for both #0 and #1 as number 2, so each request has three votes. The checker ' +
        'stops the run.',
      highlight: [
        { message: 'pre-prepare', from: 'r0', to: 'r2', note: 'number 2 is #0' },
        { message: 'pre-prepare', from: 'r0', to: 'r2', note: 'number 2 is #1' },
        { node: 'r2', note: 'voted for both' },
        { panel: 'Sequence numbers', ids: ['r2'], indexes: [2] },
        { panel: 'Votes', note: 'r2 is in both quorums' },
      ],
      reason: 'number 2 of view 0',
    },
    {
      act: 'Add a second liar',
      change: { scenario: 'pbft/one-liar-too-many' },
      ask: {
        question:
          'Two of four replicas lie. How many correct replicas does a quorum of three need?',
        options: ['One', 'Two'],
        answer: 'One',
      },
      windowMs: [0, 2],
      say:
        'The liars r0 and r2 form a quorum with r3 alone, so #0 prepares. One more lie from ' +
        'r2 would also prepare #1 at r1. The checker stops before that, as soon as a quorum ' +
        'has only one correct replica. Tolerating two liars takes seven replicas.',
      highlight: [
        { message: 'pre-prepare', from: 'r0', to: 'r3', note: 'number 2 is #0' },
        { message: 'pre-prepare', from: 'r0', to: 'r1', note: 'number 2 is #1' },
        { message: 'prepare', from: 'r2', to: 'r3', note: 'vote for #0' },
        { node: 'r2', note: 'can also vote for #1' },
        { panel: 'Sequence numbers', indexes: [2] },
        { panel: 'Votes', note: '#1 lacks only the vote of the liar r2' },
      ],
      reason: 'fewer than f + 1 honest replicas agree',
    },
  ],
  challenge,
};
