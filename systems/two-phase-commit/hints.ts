import { type Hint, shardingHint } from '../../framework/authoring/index.ts';
import { atomicityHint } from './atomicity.ts';

const SOURCE = 'Principles of Computer System Design';

/** The hints that `grade` prints for the checks of two-phase commit. */
export const hints: readonly Hint[] = [
  shardingHint,
  atomicityHint,
  {
    checks: ['all nodes agree on the outcome of a transaction'],
    guarantee: 'a transaction has the same outcome at its coordinator and at every worker',
    source: `${SOURCE} §9.6.3`,
    tests: [],
    questions: [
      'Which record must be on disk before a vote is sent, and which before COMMIT is sent?',
      'What does the coordinator reply about a transaction whose votes it is still collecting?',
      'Can two transaction attempts get the same ID, for example before and after a restart?',
    ],
  },
  {
    checks: ['the order that the servers report explains every result'],
    guarantee: 'transactions are serializable in the order in which they acquired their last locks',
    source: `${SOURCE} §9.5.3`,
    tests: [],
    questions: [
      'Does a worker vote PREPARED for a transaction whose locks it lost in a crash?',
      'Which locks does a worker hold just after a restart?',
      'Can a retransmitted step, or a retransmitted request of a client, be executed twice?',
    ],
  },
  {
    checks: [
      'all locks are released after the last transaction',
      'a blocked transaction does not block unrelated keys',
    ],
    guarantee: 'a transaction blocks only its own keys, and only until its outcome is known',
    source: `${SOURCE} §9.6.3`,
    tests: [],
    questions: [
      'How does a prepared worker learn the outcome if the ABORT is lost?',
      'A delayed request can acquire a lock after its transaction has ended. What releases that ' +
        'lock?',
    ],
  },
  {
    checks: ['transactions do not deadlock', 'no transaction starves'],
    guarantee: 'transactions neither deadlock nor starve',
    source: `${SOURCE} §9.5.3`,
    tests: [],
    questions: [
      'What happens if two transactions hold a read lock on one key, and both want to write it?',
      'Does an aborted transaction keep its priority when it is retried?',
      'Can an old transaction wait for a lock, or does it abort whenever an account is in use?',
    ],
  },
];
