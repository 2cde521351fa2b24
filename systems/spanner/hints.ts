import type { Hint } from '../../harness/index.ts';
import { invariants, timestampOrder } from './invariants.ts';

/** The hints that `grade` prints for the checks of Spanner. */
export const hints: readonly Hint[] = [
  {
    checks: [...invariants, timestampOrder].map(({ name }) => name),
    guarantee: 'a transaction that starts after another has committed has a greater timestamp',
    source: 'Spanner §4.1',
    tests: [],
    questions: [
      'Which end of TT.now() does each comparison use, and why is that the safe end?',
      'Can a reply, or a released lock, reveal a commit before its commit wait has ended?',
      'Which locks does a new leader hold for the transactions that are prepared in the log?',
    ],
  },
  {
    checks: ['a transaction has happened at its time stamp'],
    guarantee: 'a snapshot at a timestamp contains exactly the commits up to that timestamp',
    source: 'Spanner §4.1.3',
    tests: [],
    questions: [
      'With which timestamp does a participant store its versions?',
      'Can the next writer of a key that this transaction only read get a smaller timestamp?',
    ],
  },
  {
    checks: ['all locks come free', 'younger ones do not abort the oldest'],
    guarantee: 'every transaction releases its locks, and the oldest one is never wounded',
    source: 'Spanner §4.2.1',
    tests: [],
    questions: [
      'What releases a lock that a delayed read acquires after its transaction has ended?',
      'Does a lock request abort only transactions that are younger?',
    ],
  },
];
