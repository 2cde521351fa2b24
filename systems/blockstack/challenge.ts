import type { Challenge } from '../../framework/authoring/index.ts';
import type { Transaction } from '../bitcoin/contract.ts';
import type { Operation } from './contract.ts';

export const challenge: Challenge = {
  title: 'Steal a name',
  text:
    'You are Eve, the relay through which Ann registers ann.id. The system has a bug: the hash ' +
    'in a preorder does not include the user who made the preorder. Get the name for yourself.',
  run: { scenario: 'blockstack/quiet', seed: '1', params: { chaosMs: 3000 } },
  bug: 'BS2',
  goal: { check: 'the first user to preorder a name gets it' },
  maxMoves: 2,
  startMs: 100,
  hints: [
    'The preorder hides the name, but the registration reveals the name and the random number.',
    'Your attacks are in the "Send request" menu. Start copying registrations before Ann sends ' +
      'her registration.',
  ],
  names: { c0: 'Ann', x0: 'Eve', 'alice.id': 'ann.id' },
  milestones: [
    {
      text: 'You send a miner your own registration of the name',
      isReached: ({ messages }) =>
        messages.some(({ type, content }) => {
          const operation =
            type === 'submit' ? ((content as Transaction).data as Operation) : undefined;
          return operation?.by === 'x0' && operation.content.op === 'register';
        }),
    },
    {
      text: 'A name node accepts you as the owner',
      isReached: (state) =>
        ((state.node('n0').fields['owners'] ?? []) as readonly string[][]).some(
          ([, owner]) => owner === 'x0',
        ),
    },
  ],
  diff: {
    file: 'systems/blockstack/rules.ts',
    correct: 'committedTo: (name, salt, owner) => [name, salt, owner],',
    buggy: 'committedTo: (name, salt) => [name, salt],',
  },
  solution: [{ do: 'request', intent: { op: 'copy' }, atMs: 100 }],
  debrief:
    "Your copy of the registration was mined first, and it matched Ann's preorder. If the " +
    "preorder's hash had included the user, you would have needed your own preorder in an " +
    'earlier block. At that time you did not know the name yet.',
};
