import type { Challenge, ClusterState } from '../../framework/authoring/index.ts';
import { deposit, run } from './lesson-runs.ts';
import type { Change } from './storage.ts';

/** Returns true if a client got a reply for a transaction that only three nodes had received. */
function hasThinCommit({ messages, operations }: ClusterState): boolean {
  const writes = messages.filter(
    ({ type, content }) => type === 'store' && ((content as Change).records?.length ?? 0) > 0,
  );
  return operations.some(({ fromMs, untilMs = 0 }) => {
    const during = writes.filter(({ atMs }) => fromMs <= atMs && atMs <= untilMs);
    return new Set(during.map(({ to }) => to)).size === 3;
  });
}

export const challenge: Challenge = {
  title: 'Lose a committed transaction',
  text:
    'The writer has a bug: it commits after three acknowledgements instead of four. Make the ' +
    'standby take over, and lose a committed deposit.',
  run,
  bug: 'AU1',
  goal: { check: 'the VDL never falls' },
  maxMoves: 3,
  startMs: 300,
  hints: [
    'The three storage nodes that acknowledge a write can all be different from the three that ' +
      'the next recovery reads.',
    'Partition the writer w0 and the storage nodes s0, s1 and s2 from the other servers. Then ' +
      'send a deposit immediately, before the lease of w0 expires.',
  ],
  milestones: [
    { text: 'A deposit commits on only three storage nodes', isReached: hasThinCommit },
    {
      text: 'The standby takes over, and hears from three storage nodes',
      isReached: ({ messages }) =>
        new Set(
          messages
            .filter(({ type, to }) => type === 'fence.reply' && to === 'w1')
            .map(({ from }) => from),
        ).size >= 3,
    },
  ],
  diff: {
    file: 'systems/aurora/reference.ts',
    correct: '{ writeQuorum: 4, readQuorum: 3 }',
    buggy: '{ writeQuorum: 3, readQuorum: 3 }',
  },
  solution: [
    {
      do: 'partition',
      sides: [
        ['w0', 's0', 's1', 's2'],
        ['control', 'w1', 's3', 's4', 's5'],
      ],
      atMs: 300,
    },
    deposit(310),
  ],
  debrief:
    'The writer w0 committed the deposit on s0, s1 and s2, and the new writer w1 recovered from ' +
    'the other three storage nodes. With the correct write quorum of four, any three nodes ' +
    'include one that has the record.',
};
