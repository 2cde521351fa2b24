import type { MessageOverride } from '../../../sim/index.ts';
import type { Lesson } from '../../../harness/live/lesson.ts';

/** Delays the first vote requests of the first two candidates by 300 ms. */
const slow = ['s0>s1', 's0>s2', 's2>s0', 's2>s1'].map((link): MessageOverride => {
  return { link, type: 'RequestVote', n: 0, fate: { delayUs: 300_000 } };
});

/** "Raft uses randomized election timeouts to ensure that split votes are rare" (§5.2). */
export const splitVote: Lesson = {
  name: 'split-vote',
  title: 'A split vote, and why time-outs are random',
  source: 'Raft §5.2',
  text:
    'A candidate needs the votes of a majority. If several ask at the same time, none may get ' +
    'them. What ends such a deadlock, if no server can decide it for the others?',
  run: { scenario: 'raft/quiet', seed: '1' },
  steps: [
    {
      act: 'Watch an election',
      say:
        's0 runs out of patience first, after 469 ms. Its requests arrive within a millisecond, ' +
        'long before anybody else would have asked.',
      windowMs: [465, 475],
      shows: [{ node: 's0', fields: { role: 'leader' }, byMs: 470 }],
    },
    {
      act: 'Let the first requests take 300 ms',
      change: { edits: { messages: slow } },
      say:
        'By the time they arrive all three are candidates in term 1, and each has voted for ' +
        'itself. All requests are refused. Then each waits for another random time: s0 is first ' +
        'again, alone this time, and wins term 2.',
      windowMs: [460, 1140],
      shows: [
        { node: 's1', fields: { role: 'candidate', term: 1 }, byMs: 800 },
        { node: 's0', fields: { role: 'leader' }, byMs: 1200 },
      ],
    },
    {
      act: 'Give all servers the same time-out',
      change: { specimen: 'R3' },
      say:
        'All ask at 500 ms, and at 1000 ms, and for ever: whoever loses together waits together. ' +
        'Nothing wrong is ever committed, but nothing is committed at all. Try some seeds: only ' +
        'luck on the network could help, and it hardly ever does.',
      windowMs: [490, 2010],
      reason: 'They applied: s0 0, s1 0, s2 0',
    },
  ],
};
