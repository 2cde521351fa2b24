import type { Challenge, NodeState } from '../../framework/authoring/index.ts';
import { cutApart, run } from './lesson-runs.ts';

const hasGoneLive = ({ updates }: NodeState): boolean =>
  updates.some(({ changed }) => 'live' in changed);

export const challenge: Challenge = {
  title: 'Run two live copies of the guest',
  text:
    'The hosts have a bug: they ignore the result of the test-and-set on the shared disk. Make ' +
    'both the primary and the backup go live.',
  run,
  bug: 'VM4',
  goal: { check: 'at most one host of a primary-backup pair goes live' },
  maxMoves: 2,
  startMs: 100,
  hints: [
    'A host goes live when it has not heard from its peer for 100 ms.',
    'A crashed host cannot go live. Make each host believe that the other has crashed.',
  ],
  milestones: [
    {
      text: 'One host suspects that its peer has failed, and goes live',
      isReached: ({ servers }) => servers.some(hasGoneLive),
    },
    {
      text: 'The other host is still running, and has not become a spare',
      isReached: ({ servers }) =>
        servers.some(hasGoneLive) &&
        servers.every(
          ({ status, updates }) =>
            status === 'up' &&
            updates.filter(({ changed }) => changed['role'] === 'spare').length === 0,
        ),
    },
  ],
  diff: {
    file: 'systems/vm-ft/log.ts',
    correct: 'mayGoLive: (hasWon) => hasWon,',
    buggy: 'mayGoLive: () => true,',
  },
  solution: [cutApart],
  debrief:
    'Neither host can tell a failed peer from a failed network, so both went live. This is ' +
    'called split brain. The test-and-set on the shared disk lets only one of them continue.',
};
