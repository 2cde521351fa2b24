import type { Hint } from '../../harness/index.ts';
import { LOCKS_RELEASED_CHECK, NO_DEADLOCK_CHECK, snapshotsAreWhole } from './observer.ts';

/** The hints that `faultlab grade` prints when one of Chardonnay's checks fails. */
export const hints: readonly Hint[] = [
  {
    checks: [snapshotsAreWhole.name],
    guarantee: 'a snapshot contains exactly the transactions of its epoch and all earlier ones',
    source: "the lab's handout",
    tests: [],
    questions: [
      'Does a transaction hold all of its locks when it reads its epoch?',
      'Does a snapshot read wait for every lock holder that may still write into the ' +
        "snapshot's epoch?",
      'Does a leader refuse to serve a snapshot of an epoch that its lease does not cover?',
    ],
  },
  {
    checks: [NO_DEADLOCK_CHECK, LOCKS_RELEASED_CHECK],
    guarantee: 'transactions do not deadlock, and a crashed client does not block its keys',
    source: "the lab's handout",
    tests: [],
    questions: [
      'Do all clients lock keys in the same order, and avoid upgrading a shared lock to an ' +
        'exclusive one?',
      'How does a range learn the decision about a transaction whose client has crashed?',
    ],
  },
];
