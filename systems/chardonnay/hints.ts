import type { Hint } from '../../harness/index.ts';
import { snapshotsAreWhole } from './observer.ts';

/** The hints that `grade` prints for the checks of Chardonnay. */
export const hints: readonly Hint[] = [
  {
    checks: [snapshotsAreWhole.name],
    guarantee: 'a snapshot contains exactly the transactions of its epoch and all earlier ones',
    source: "the lab's handout",
    tests: [],
    questions: [
      'Does a transaction hold all of its locks when it reads its epoch?',
      'Which lock holders can still write into the epoch of a snapshot?',
      "Can a replica serve a snapshot of an epoch that is after its lease's last epoch?",
    ],
  },
  {
    checks: ['nobody waits in a circle', 'locks are free again'],
    guarantee: 'transactions do not deadlock, and a crashed client does not block its keys',
    source: "the lab's handout",
    tests: [],
    questions: [
      'Do all clients lock keys in the same order, and in their final mode?',
      'How does a range learn the decision about a transaction whose client has crashed?',
    ],
  },
];
