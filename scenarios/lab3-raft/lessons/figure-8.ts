import type { Lesson } from '../../../harness/live/lesson.ts';

const nodes = ['s0', 's1', 's2'];

/**
 * The lesson on Figure 8. The paper's servers S1 to S5 are s4, s0, s1, s3 and s2, in that order.
 */
export const figure8: Lesson = {
  name: 'figure-8',
  title: 'Figure 8: an entry on a majority can still be lost',
  source: 'Raft §5.4.2, Figure 8',
  text:
    'A leader normally commits an entry once a majority of the servers has stored it. Section ' +
    '5.4.2 makes an exception for entries from earlier terms. This run reproduces Figure 8. ' +
    'What would go wrong without the exception?',
  // Check only Figure 3, so that the run continues until the bug's consequence is visible.
  run: { scenario: 'raft/figure-8-by-hand', seed: '1', params: { promises: 'figure 3' } },
  steps: [
    {
      act: '(a) An entry reaches one follower',
      say:
        's4 is the leader of term 1. Three servers are partitioned away, so the next command, ' +
        'at index 2, reaches only s0.',
      windowMs: [1085, 1110],
      nodes,
      shows: [{ node: 's0', fields: { lastIndex: 2 }, byMs: 1100 }],
    },
    {
      act: '(b) Another leader appends an entry at the same index',
      say:
        'The other three servers elect s2 in term 2. It appends a different command at index 2, ' +
        'and is partitioned away before it can replicate that entry.',
      windowMs: [1530, 1790],
      nodes,
      shows: [{ node: 's2', fields: { role: 'leader' }, byMs: 1540 }],
    },
    {
      act: '(c) The first entry reaches a majority',
      say:
        's0 becomes the leader of term 3 and replicates the entry from term 1 to s1. Three of ' +
        'the five servers now store the entry, but the log of s0 shows that it is not ' +
        'committed. Is s0 too cautious?',
      windowMs: [2210, 2225],
      nodes,
      shows: [{ node: 's1', fields: { lastIndex: 2 }, byMs: 2220 }],
    },
    {
      act: '(d) It is overwritten',
      say:
        's2 reconnects. Its last entry is from term 2, and the last entry of s1 is from term 1, ' +
        'so the log of s2 is more up-to-date and s1 votes for it. As leader, s2 overwrites the ' +
        'entry on s1. This is safe, because the entry was never committed.',
      windowMs: [3455, 3470],
      nodes,
      shows: [{ node: 's2', fields: { role: 'leader' }, byMs: 3470 }],
    },
    {
      act: 'Also commit old entries by counting replicas',
      change: { specimen: 'R13' },
      say:
        's0 commits the entry in step (c) and replies to its client. Then s2 becomes leader ' +
        'without that entry, which violates Leader Completeness. If a majority had stored an ' +
        'entry from term 3, s2 could not have won. A leader therefore waits until it can commit ' +
        'an entry from its own term, which also commits all earlier entries.',
      windowMs: [2210, 3470],
      nodes,
      reason: 's2 is the leader of term 6, but its log lacks the committed entry',
    },
  ],
};
