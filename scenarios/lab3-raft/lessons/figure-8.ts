import type { Lesson } from '../../../harness/live/lesson.ts';

const nodes = ['s0', 's1', 's2'];

/**
 * The lesson on Figure 8. The paper's servers S1 to S5 are s4, s0, s1, s3 and s2, in that order.
 */
export const figure8: Lesson = {
  name: 'figure-8',
  title: 'Figure 8: on a majority, and still lost',
  source: 'Raft §5.4.2, Figure 8',
  text:
    'A leader commits an entry once it is on a majority of the servers. Section 5.4.2 makes an ' +
    'exception of entries from earlier terms. Here is the run of Figure 8: what would go wrong ' +
    'without the exception?',
  // Check only Figure 3, so that the run continues until the bug's consequence is visible.
  run: { scenario: 'raft/figure-8-by-hand', seed: '1', params: { promises: 'figure 3' } },
  steps: [
    {
      act: '(a) An entry reaches one follower',
      say:
        's4 leads term 1. Three servers are cut off, and the next command, at index 2, reaches ' +
        's0 only.',
      windowMs: [1085, 1110],
      nodes,
      shows: [{ node: 's0', fields: { lastIndex: 2 }, byMs: 1100 }],
    },
    {
      act: '(b) Another leader takes an entry for the same index',
      say:
        'The other three elect s2 in term 2. It is cut off at once, with a command of its own at ' +
        'index 2 that nobody else has.',
      windowMs: [1530, 1790],
      nodes,
      shows: [{ node: 's2', fields: { role: 'leader' }, byMs: 1540 }],
    },
    {
      act: '(c) The first entry comes to a majority',
      say:
        's0 leads term 3, and brings the entry of term 1 to s1. Three of five have it. Look at ' +
        'the log of s0: it is not committed. Is that not too careful?',
      windowMs: [2210, 2225],
      nodes,
      shows: [{ node: 's1', fields: { lastIndex: 2 }, byMs: 2220 }],
    },
    {
      act: '(d) It is overwritten',
      say:
        's2 is back. Its last entry is of term 2, that of s1 of term 1: its log is the more ' +
        'up-to-date one, and it wins the vote of s1. Then it replaces the entry there. Nothing ' +
        'is lost, since nothing was promised.',
      windowMs: [3455, 3470],
      nodes,
      shows: [{ node: 's2', fields: { role: 'leader' }, byMs: 3470 }],
    },
    {
      act: 'Commit old entries by counting, too',
      change: { specimen: 'R13' },
      say:
        's0 has committed the entry in (c), and its clients know. Now s2 leads without it: ' +
        'Leader Completeness is broken. An entry of its own term on a majority would have kept ' +
        's2 from winning; that is why a leader waits for one, and commits the older ones with it.',
      windowMs: [2210, 3470],
      nodes,
      reason: 's2, leader of term 6, lacks the committed entry',
    },
  ],
};
