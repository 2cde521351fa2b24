import type { Lesson, Move } from '../../../harness/index.ts';

/** Delays the first vote requests of the first two candidates. */
const slowRequests = [
  ['s0', 's1'],
  ['s0', 's2'],
  ['s2', 's0'],
  ['s2', 's1'],
].map(([from = '', to = '']): Move => ({
  do: 'delay',
  from,
  to,
  type: 'RequestVote',
  n: 0,
  delayMs: 300,
}));

/** "Raft uses randomized election timeouts to ensure that split votes are rare" (§5.2). */
export const splitVote: Lesson = {
  name: 'split-vote',
  title: 'Elections, and why timeouts are random',
  source: 'Raft §5.2',
  text:
    'A follower that hears from no leader becomes a candidate when its election timer expires. ' +
    'The arc around each server shows how much of its timer is left.',
  run: { scenario: 'raft/quiet', seed: '1', params: { operations: 0 } },
  steps: [
    {
      act: 'Hold an election',
      ask: {
        question: 'Look at the timers. Which server will become leader?',
        options: ['s0', 's1', 's2'],
        answer: 's0',
      },
      windowMs: [380, 472],
      say:
        'The timer of s0 expires first. Its vote requests arrive within a millisecond, long ' +
        'before any other timer expires, so s1 and s2 both vote for s0.',
      highlight: [{ node: 's0' }, { message: 'RequestVote.reply' }],
      shows: [{ node: 's0', fields: { role: 'leader' }, byMs: 472 }],
    },
    {
      act: 'Split the vote',
      change: { moves: slowRequests },
      ask: {
        question: 'Now the vote requests of s0 and s2 take 300 ms. Who wins term 1?',
        options: ['s0', 's1', 'No server'],
        answer: 'No server',
      },
      windowMs: [460, 900],
      say:
        'Before the delayed vote requests arrive, all three servers have become candidates and ' +
        'voted for themselves. Every request is rejected, so term 1 has no leader.',
      highlight: [
        { panel: 'Election', note: 'one vote each, and two are needed' },
        { message: 'RequestVote.reply' },
      ],
      shows: [{ node: 's1', fields: { role: 'candidate', term: 1 }, byMs: 900 }],
    },
    {
      act: 'Break the tie',
      change: { moves: slowRequests },
      ask: {
        question: 'Each candidate drew a new random timeout. Will the vote split again?',
        options: ['Yes', 'No'],
        answer: 'No',
      },
      windowMs: [900, 1140],
      say:
        'The new timeouts differ, so s0 is the only candidate in term 2 and wins. Randomness ' +
        'broke the tie without any coordination between the servers.',
      highlight: [{ node: 's0' }, { message: 'RequestVote.reply', to: 's0' }],
      shows: [{ node: 's0', fields: { role: 'leader' }, byMs: 1140 }],
    },
    {
      act: 'Give all servers the same timeout',
      change: { specimen: 'R3' },
      ask: {
        question: 'With this bug, every timeout is exactly 500 ms. When is a leader elected?',
        options: ['In term 1', 'After a few terms', 'Never'],
        answer: 'Never',
      },
      windowMs: [400, 1510],
      say:
        'All three timers expire together, so every server votes for itself in every term. No ' +
        'leader is ever elected, so the cluster stays safe but commits nothing.',
      highlight: [
        { panel: 'Election', note: 'the third split vote in a row' },
        { message: 'RequestVote.reply' },
      ],
      shows: [{ node: 's0', fields: { role: 'candidate', term: 3 }, byMs: 1510 }],
      reason: 's0 0, s1 0, s2 0',
    },
  ],
};
