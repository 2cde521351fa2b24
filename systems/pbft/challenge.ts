import type { Challenge, ClusterState, Move } from '../../framework/authoring/index.ts';
import type { Signed } from '../parts/signatures.ts';
import type { Vote } from './messages.ts';

const delayPrepareFrom = (from: string): Move => ({
  do: 'delay',
  from,
  to: 'r3',
  type: 'prepare',
  n: 0,
});

/** Returns the delivered requests for a view change. */
const viewChanges = ({ messages }: ClusterState) =>
  messages.filter(({ type }) => type === 'view-change');

export const challenge: Challenge = {
  title: 'Make a replica vote in a view that it has left',
  text:
    'With this bug, replicas still process prepare messages during a view change. The ' +
    'view-change timeout is 50 ms. Make a replica send a commit for view 0 after it has asked ' +
    'for view 1.',
  run: { scenario: 'pbft/quiet', seed: '1', params: { timeoutMs: 50, repeatMs: 200 } },
  bug: 'PB8',
  goal: { check: 'a replica takes no part in a view that it has left' },
  maxMoves: 3,
  hints: [
    'A backup starts its view-change timer when it accepts a pre-prepare. Make that timer expire.',
    'Delay both prepare messages that are on their way to replica r3.',
  ],
  milestones: [
    {
      text: 'A replica times out, and asks for view 1',
      isReached: (state) => viewChanges(state).length > 0,
    },
    {
      text: 'A prepare for view 0 reaches that replica afterwards',
      isReached: (state) =>
        state.messages.some(
          ({ type, to, atMs, content }) =>
            type === 'prepare' &&
            (content as Signed<Vote>).content.view === 0 &&
            viewChanges(state).some((request) => request.from === to && request.atMs < atMs),
        ),
    },
  ],
  diff: {
    file: 'systems/pbft/replica.ts',
    correct: 'if (view < log.view || !proofs.isInRange(n, log.h)) return;',
    buggy: 'if (!proofs.isInRange(n, log.h)) return;',
  },
  solution: [delayPrepareFrom('r1'), delayPrepareFrom('r2')],
  debrief:
    "r3's view-change message said that no request had prepared, but r3 then sent a commit for " +
    'view 0. Such commits can make a request execute in view 0, while view 1 assigns the same ' +
    'sequence number to another request.',
};
