import type { Lesson } from '../../harness/index.ts';

/** Two groups of one node each, and clocks that are wrong by up to 20 ms. */
/** §4.1.2, Commit Wait. */
export const commitWait: Lesson = {
  name: 'commit-wait',
  title: 'Why does a commit wait?',
  source: 'Spanner §3, §4.1.2',
  text:
    'A transaction has all its locks and votes, and a time stamp. The leader could answer now. ' +
    'Instead it sits still until TT.after(s) holds. What would the client see if it did not?',
  run: {
    scenario: 'spanner/clocks',
    seed: '15',
    params: { groups: 2, replicas: 1, clients: 1, keys: 2 },
  },
  steps: [
    {
      act: 'Watch a transfer, and the next read',
      say:
        'c0 moves 37 from k0 to k1. Its commit is ready at 110 ms, but TrueTime says only that ' +
        'it may be as late as 118.281 ms: this is the time stamp. The leader waits until that ' +
        'has passed on every clock, and answers at 136 ms. c0 reads k1 at 143.668 ms, and ' +
        'finds 137.',
      windowMs: [107, 142],
      shows: [{ node: 'g0-0', fields: { safeTime: 118_281 }, byMs: 111 }],
    },
    {
      act: 'Give each group a GPS clock',
      change: { world: { clocks: 'truetime' } },
      say:
        'Now the bound on the error is a few milliseconds, and so is the wait: the answer ' +
        'comes at 112.5 ms. Better clocks do not make Spanner right, they make it fast.',
      windowMs: [107, 142],
      shows: [{ node: 'g0-0', fields: { safeTime: 111_072 }, byMs: 111 }],
    },
    {
      act: 'Answer without waiting',
      change: { specimen: 'SP1' },
      say:
        'c0 has its answer at 110.8 ms, and reads k1 a moment later. Its read is for 117.456 ' +
        'ms, before the 118.281 ms of its own transfer. It finds 100: the money that it has ' +
        'just moved is not there.',
      windowMs: [107, 142],
      reason: 'returned before [c0: read(k1) -> 100] was called',
    },
  ],
};
