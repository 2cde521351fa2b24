import type { FaultAction } from '../../../sim/index.ts';
import type { Lesson } from '../../../harness/live/lesson.ts';

const cut: FaultAction = {
  id: 'mine-1',
  kind: 'cut',
  between: ['s0', 's2'],
  atMs: 460,
  untilMs: 3000,
};
const crash: FaultAction = { id: 'mine-2', kind: 'crash', node: 's1', atMs: 480, untilMs: 590 };

/** Figure 2: votedFor is "updated on stable storage before responding to RPCs". */
export const votesAreKept: Lesson = {
  name: 'votes-are-kept',
  title: 'Why a server must remember its vote',
  source: 'Raft §5.1, §5.2, Figure 2',
  text:
    'Figure 2 requires a server to write votedFor to stable storage before it replies. A disk ' +
    'write for every vote is slow. What could go wrong if a server stored its vote only in ' +
    'memory?',
  run: { scenario: 'raft/quiet', seed: '1' },
  steps: [
    {
      act: 'Watch an election',
      say:
        's0 starts the election for term 1, receives both other votes and becomes leader. Two ' +
        'of the three votes would have been enough: its own and the vote of s1.',
      windowMs: [465, 475],
      shows: [{ node: 's0', fields: { role: 'leader' }, byMs: 470 }],
    },
    {
      act: 'Cut the link between s0 and s2',
      change: { edits: { faults: [cut] } },
      say:
        's2 never learns of the election, so it times out and also becomes a candidate for term ' +
        '1. s1 denies its request, because s1 has already voted for s0 in that term.',
      windowMs: [460, 600],
      shows: [{ node: 's2', fields: { role: 'candidate', term: 1 }, byMs: 600 }],
    },
    {
      act: 'Crash s1 after its vote',
      change: { edits: { faults: [cut, crash] } },
      say:
        's1 loses its memory in the crash, and restarts just before the request from s2 ' +
        'arrives. It reads term 1 and its vote for s0 from disk, so it still denies the request.',
      windowMs: [460, 600],
      shows: [{ node: 's2', fields: { role: 'candidate', term: 1 }, byMs: 600 }],
    },
    {
      act: 'Do not write the vote to disk',
      change: { specimen: 'R2', edits: { faults: [cut, crash] } },
      say:
        's1 votes a second time in term 1, now for s2. Both s0 and s2 have a majority and are ' +
        'leaders of the same term, so they can commit different entries at the same index. A ' +
        'vote must hold for the whole term, even across a crash. Try moving the crash, or ' +
        'enabling other bugs.',
      windowMs: [460, 600],
      reason: 'two leaders in term 1: s0 and s2',
    },
  ],
};
