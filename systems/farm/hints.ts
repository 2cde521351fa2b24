import { type Hint, isolationHint } from '../../framework/authoring/index.ts';
import { OPTIMISTIC_CHECK, ORDER_CHECK, RETURN_CHECK, STORED_CHECK } from './commit-order.ts';

/** The hints that `faultlab grade` prints when an implementation fails one of FaRM's checks. */
export const hints: readonly Hint[] = [
  isolationHint('farm/quiet'),
  {
    checks: [STORED_CHECK],
    isEssential: true,
    guarantee: "transactions read and write the objects in the machines' regions",
    source: 'FaRM §3, §4',
    tests: [],
    questions: [
      'Does a coordinator keep balances itself, instead of using machine.read and machine.write?',
    ],
  },
  {
    checks: [OPTIMISTIC_CHECK],
    isEssential: true,
    guarantee: "reads are optimistic, and need neither a lock nor the primary's CPU",
    source: 'FaRM §4, step 2',
    tests: [],
    questions: ['How can a coordinator find out at commit time whether an object has changed?'],
  },
  {
    checks: [ORDER_CHECK],
    guarantee: 'a commit exposes its writes only once they can survive f failures',
    source: 'FaRM §4, Figure 4',
    tests: [],
    questions: [
      'Does each step wait for all regions that the transaction writes, and for all their backups?',
      'Which acknowledgement must arrive before the reply to the application, and which ones ' +
        'before TRUNCATE?',
    ],
  },
  {
    checks: ['all nodes agree on the outcome of a transaction'],
    guarantee: 'a coordinator and recovery reach the same outcome for a transaction',
    source: 'FaRM §4, §5.3',
    tests: [],
    questions: [
      'Does the coordinator ignore lock replies and acknowledgements for attempts that started ' +
        'in an earlier configuration?',
      'Which records must be acknowledged before the coordinator reports a commit to the ' +
        'application?',
      'Can a transaction start before its configuration has been committed?',
    ],
  },
  {
    checks: [
      RETURN_CHECK,
      'transactions complete after the faults have ended',
      'every transaction is eventually aborted or truncated',
      'replicas are equal',
    ],
    guarantee: 'every transaction is aborted or truncated, and backups apply all committed writes',
    source: 'FaRM §4',
    tests: [],
    questions: [
      'Does the coordinator reply to every request? The unmodified skeleton never replies.',
      'Which replicas must receive COMMIT-BACKUP, ABORT and TRUNCATE?',
      'Does the coordinator restart a transaction that a configuration change has interrupted?',
    ],
  },
];
