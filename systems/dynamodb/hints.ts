import { type Hint, transactionsAreSerializable } from '../../framework/authoring/index.ts';
import { ledgerDecides, serialOrder, timestampsGrow } from './invariants.ts';
import { LEDGER_CHECK, RECOVERY_CHECK, tornReads, WRITELESS_CHECK } from './mechanism.ts';
import { CHECKED_ITEM_CHECK, OLD_TIMESTAMP_CHECK, REPLY_CHECK } from './partition-probe.ts';

/** The hints that `grade` prints for the checks of DynamoDB. */
export const hints: readonly Hint[] = [
  {
    checks: [OLD_TIMESTAMP_CHECK],
    isEssential: true,
    guarantee: "a partition accepts a transaction only if its timestamp is above its items'",
    source: 'DynamoDB transactions §3.2, §3.3',
    tests: [],
    questions: [
      "Does a commit store the transaction's timestamp with each item that it writes?",
      'Does a prepare compare its timestamp with that of every item?',
    ],
  },
  {
    checks: [LEDGER_CHECK],
    isEssential: true,
    guarantee: 'the ledger records every write transaction and its outcome',
    source: 'DynamoDB transactions §3.5',
    tests: [],
    questions: ['How would another coordinator learn the outcome if this one crashed?'],
  },
  {
    checks: [RECOVERY_CHECK],
    isEssential: true,
    guarantee: 'another coordinator finishes the transactions of one that has crashed',
    source: 'DynamoDB transactions §3.5',
    tests: [],
    questions: ['Does every coordinator ask the ledger for open transactions once per second?'],
  },
  {
    checks: [transactionsAreSerializable.name],
    scenarios: [tornReads.name],
    isEssential: true,
    guarantee: 'a read transaction takes no locks, and yet sees all or none of a transaction',
    source: 'DynamoDB transactions §3.4',
    tests: [],
    questions: ['Does a read get every item twice, and fail if one is pending or has changed?'],
  },
  {
    checks: [REPLY_CHECK, CHECKED_ITEM_CHECK],
    guarantee: 'a partition replies as the table in the handout says, also after a restore',
    source: 'DynamoDB transactions §3.3, Listings 3 and 4',
    tests: [],
    questions: [
      'Does a rejected prepare leave all of its items unchanged?',
      'Which timestamp does an item have after it was deleted, or only checked?',
      'Does the snapshot include the pending transactions, and the last write of each client?',
    ],
  },
  {
    checks: [WRITELESS_CHECK],
    guarantee: 'a read transaction changes nothing, so it never makes another transaction fail',
    source: 'DynamoDB transactions §3.4',
    tests: [],
    questions: ['How can a coordinator detect a concurrent write without reserving the items?'],
  },
  {
    checks: [
      serialOrder.name,
      'the operations on each account are linearizable',
      timestampsGrow.name,
    ],
    guarantee: 'each transaction takes effect once, and no read sees only a part of one',
    source: 'DynamoDB transactions §3.2 to §3.4',
    tests: [],
    questions: [
      'How does a partition reject a late duplicate of a prepare, even if the item has since ' +
        'been deleted?',
      'Does a prepare also reserve the items that the transaction checks but does not write?',
      'Does a read transaction fail if either round of gets finds a pending item, or if an ' +
        "item's log sequence number differs between the rounds?",
      'Is a write outside a transaction applied only once if its request arrives twice?',
    ],
  },
  {
    checks: [ledgerDecides.name],
    guarantee: 'partitions follow the decision in the ledger',
    source: 'DynamoDB transactions §3.3, §3.5',
    tests: [],
    questions: [
      'Does the coordinator wait for the ledger\'s reply to "decide" before it sends a commit ' +
        'or cancel?',
      'Does the coordinator follow the decision that the ledger returns, even if another ' +
        'coordinator made it?',
    ],
  },
  {
    checks: [
      'no item is pending after the last transaction',
      'every transaction in the ledger is eventually completed',
    ],
    guarantee: 'another coordinator finishes the transactions of one that has crashed',
    source: 'DynamoDB transactions §3.5',
    tests: [],
    questions: [
      'Does every coordinator ask the ledger for open transactions once per second?',
      'Does the "recover" handler resend the decision to the partitions, even if the ledger ' +
        'has marked the transaction as completed?',
    ],
  },
  {
    checks: ['no request is rejected without a conflict'],
    guarantee: 'a transaction that conflicts with no other one commits',
    source: 'DynamoDB transactions §3.3',
    tests: [],
    questions: [
      'Does the coordinator reply to the client only after all partitions have released the ' +
        "transaction's items?",
      'Are timestamps fine-grained enough that a new transaction gets a higher one than the ' +
        'previous write?',
    ],
  },
];
