import type { Lesson } from '../../harness/live/lesson.ts';

/** Raft §8: "read-only operations ... would run the risk of returning stale data". */
export const readsAreLogged: Lesson = {
  name: 'reads-are-logged',
  title: 'Why a leader cannot serve a get from its own state',
  source: 'Raft §8; lab 4',
  text:
    'The leader has every committed entry, so it seems that it could serve a get by looking up ' +
    'the key, without the log, messages or the disk. But how does it know that it is still the ' +
    'leader?',
  run: { scenario: 'kvraft/one-partition', seed: '1' },
  steps: [
    {
      act: 'Cut off the leader, with two clients',
      say:
        'The leader s4 is partitioned together with s0. The other servers elect s3, and c1 puts ' +
        '"14" there. Meanwhile, c3 asks s4 for the same key. s4 still believes that it is the ' +
        'leader, but cannot commit the get without a majority, so c3 waits until the partition ' +
        'ends.',
      windowMs: [600, 3700],
      shows: [{ node: 's3', fields: { role: 'leader' }, byMs: 1900 }],
    },
    {
      act: 'Let the leader answer from its own state',
      change: { specimen: 'K11' },
      say:
        'c3 immediately reads "13", although c1 has already read "14". This is a stale read. ' +
        'Only a majority can confirm that a leader has not been replaced, so a get must go ' +
        'through the log or wait for a round of heartbeats.',
      windowMs: [1900, 2062],
      reason: 'a request to the minority partition completed',
    },
  ],
};
