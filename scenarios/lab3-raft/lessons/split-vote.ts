import type { MessageOverride } from '../../../sim/index.ts';
import type { Lesson } from '../../../harness/live/lesson.ts';

/** Delays the first vote requests of the first two candidates by 300 ms. */
const slow = ['s0>s1', 's0>s2', 's2>s0', 's2>s1'].map((link): MessageOverride => {
  return { link, type: 'RequestVote', n: 0, fate: { delayUs: 300_000 } };
});

/** "Raft uses randomized election timeouts to ensure that split votes are rare" (§5.2). */
export const splitVote: Lesson = {
  name: 'split-vote',
  title: 'A split vote, and why election timeouts are random',
  source: 'Raft §5.2',
  text:
    'A candidate needs votes from a majority. If several servers become candidates at the same ' +
    'time, they can split the votes so that none wins. How does Raft break the tie without a ' +
    'coordinator?',
  run: { scenario: 'raft/quiet', seed: '1' },
  steps: [
    {
      act: 'Watch an election',
      say:
        'The election timeout of s0 expires first, after 469 ms. Its vote requests arrive ' +
        'within a millisecond, long before any other server times out.',
      windowMs: [465, 475],
      shows: [{ node: 's0', fields: { role: 'leader' }, byMs: 470 }],
    },
    {
      act: 'Let the first requests take 300 ms',
      change: { edits: { messages: slow } },
      say:
        'By the time the requests arrive, all three servers are candidates in term 1 and have ' +
        'voted for themselves, so every request is denied. Each server then waits for a new ' +
        'random timeout. This time s0 times out well before the others, and wins term 2.',
      windowMs: [460, 1140],
      shows: [
        { node: 's1', fields: { role: 'candidate', term: 1 }, byMs: 800 },
        { node: 's0', fields: { role: 'leader' }, byMs: 1200 },
      ],
    },
    {
      act: 'Give all servers the same timeout',
      change: { specimen: 'R3' },
      say:
        'All servers start an election at 500 ms, again at 1000 ms, and so on, and they split ' +
        'the vote every time. Safety is not violated, but nothing is ever committed. Try other ' +
        'seeds: only a lucky network delay can break the tie, and that is rare.',
      windowMs: [490, 2010],
      reason: 'They applied: s0 0, s1 0, s2 0',
    },
  ],
};
