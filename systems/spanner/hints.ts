import { type Hint, isolationHint, shardingHint } from '../../framework/authoring/index.ts';
import { invariants, timestampOrder } from './invariants.ts';
import {
  COMMIT_WAIT_CHECK,
  FOLLOWER_READ_CHECK,
  PAST_READ_CHECK,
  START_CHECK,
} from './timestamps.ts';

/** The hints that `grade` prints for the checks of Spanner. */
export const hints: readonly Hint[] = [
  shardingHint,
  isolationHint('spanner/quiet', "a read at a commit timestamp sees that transaction's writes"),
  {
    checks: [COMMIT_WAIT_CHECK],
    isEssential: true,
    guarantee: 'a client learns of a commit only after its timestamp has passed (commit wait)',
    source: 'Spanner §4.1.2',
    tests: [],
    questions: [
      'Does the coordinator wait until TT.after(s) is true before it replies with s?',
      'Does it also wait if it replies to a retransmitted request, or after a change of leader?',
    ],
  },
  {
    checks: [START_CHECK],
    guarantee: 'a commit timestamp is not earlier than the arrival of the commit request',
    source: 'Spanner §4.1.2',
    tests: [],
    questions: ['Which value of TT.now() is certain not to be in the past?'],
  },
  {
    checks: [PAST_READ_CHECK, FOLLOWER_READ_CHECK],
    guarantee: 'a replica serves a read at any timestamp up to its safe time, without locks',
    source: 'Spanner §4.1.3',
    tests: [],
    questions: [
      'Does a snapshot read wait for a lock, or for a transaction with a later timestamp?',
      'Which timestamps can a replica serve from its own log, without asking the leader?',
    ],
  },
  {
    checks: [...invariants, timestampOrder].map(({ name }) => name),
    guarantee: 'a transaction that starts after another has committed has a greater timestamp',
    source: 'Spanner §4.1',
    tests: [],
    questions: [
      'Wherever your code uses TT.now(), does it take earliest or latest, and why is that safe?',
      'Can a reply, or a released lock, reveal a commit before its commit wait has ended?',
      'Which locks does a new leader hold for the transactions that are prepared in the log?',
    ],
  },
  {
    checks: ["a read at a commit timestamp sees that transaction's writes"],
    guarantee: 'a snapshot at a timestamp contains exactly the commits up to that timestamp',
    source: 'Spanner §4.1.3',
    tests: [],
    questions: [
      'With which timestamp does a participant store its versions?',
      'Suppose that T1 reads a key without writing it, and T2 writes that key after T1 has ' +
        'released its lock. Can T2 get a smaller commit timestamp than T1?',
    ],
  },
  {
    checks: [
      'all locks are released after the last transaction',
      'a transaction is aborted only by older transactions',
    ],
    guarantee: 'every transaction releases its locks, and the oldest one is never wounded',
    source: 'Spanner §4.2.1',
    tests: [],
    questions: [
      'A delayed read request can acquire a lock after its transaction has ended. What releases ' +
        'that lock?',
      'When a transaction requests a lock, does it abort only lock holders younger than itself?',
    ],
  },
];
