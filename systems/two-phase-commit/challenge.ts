import {
  type Challenge,
  type ClusterState,
  completedOperations,
} from '../../framework/authoring/index.ts';
import { crashCoordinator, dropCommit, run, sendTransfer } from './lesson-runs.ts';

/** Returns true if a worker has been in this state. */
function hasShown({ servers }: ClusterState, state: string): boolean {
  return servers.some(
    ({ id, updates }) =>
      id.startsWith('w') && updates.some(({ fields }) => fields['state'] === state),
  );
}

export const challenge: Challenge = {
  title: 'Commit half of a transfer',
  text:
    'These workers abort a prepared transaction after five seconds without an outcome. Make one ' +
    'worker abort a transfer that the coordinator has committed.',
  run,
  bug: 'TP3',
  goal: { check: 'all nodes agree on the outcome of a transaction' },
  maxMoves: 4,
  startMs: 100,
  hints: [
    'Let a worker vote, and then keep the outcome from reaching it for five seconds.',
    'Send a transfer, drop the COMMIT to one worker, and stop the coordinator from resending it.',
  ],
  milestones: [
    {
      text: 'The coordinator commits a transfer',
      isReached: (state) => completedOperations(state, 'transfer').length > 0,
    },
    {
      text: 'A prepared worker waits for the outcome',
      isReached: (state) => hasShown(state, 'BLOCKED'),
    },
    {
      text: 'The waiting worker gives up and aborts',
      isReached: (state) => hasShown(state, 'ABORTED'),
    },
  ],
  diff: {
    file: 'systems/two-phase-commit/worker.ts',
    correct: 'mayAbortAlone: ({ isPrepared }) => !isPrepared,',
    buggy: 'mayAbortAlone: () => true,',
  },
  solution: [sendTransfer, dropCommit, crashCoordinator],
  debrief:
    'The worker could not know whether the coordinator had committed, and its guess was wrong. ' +
    'Once a worker has voted PREPARED, its only safe choice is to wait.',
};
