/** The runs, moves and helpers of the lesson and its challenge. */
import {
  type ClusterState,
  type Lesson,
  type Move,
  transferRequest,
} from '../../framework/authoring/index.ts';

/**
 * The lesson's run has one coordinator and two workers. Worker `w1` stores key `k0`, and `w0`
 * stores `k1`.
 */
export const run: Lesson['run'] = {
  scenario: '2pc/quiet',
  seed: '1',
  params: { workers: 2, coordinators: 1, clients: 1, keys: 2, operations: 1, chaosMs: 6000 },
};

export const sendTransfer: Move = transferRequest(100);
export const dropCommit: Move = { do: 'drop', from: 'tc0', to: 'w0', type: 'commit', n: 1 };
export const crashCoordinator: Move = { do: 'crash', node: 'tc0', atMs: 110 };

/** Restarts w0 at once, so that it loses everything that it has not forced to disk. */
export const restartW0 = (atMs: number): Move[] => [
  { do: 'crash', node: 'w0', atMs },
  { do: 'restart', node: 'w0', atMs: atMs + 0.2 },
];

/** Returns the time from the vote of w0 on the transfer until w0 commits it, in ms. */
export function preparedMs(state: ClusterState): number {
  const updates = state
    .node('w0')
    .updates.filter(({ fields }) => fields['transaction'] === 'tc0.1.1');
  return updates.at(-1)!.atMs - updates[0]!.atMs;
}
