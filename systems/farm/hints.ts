import type { Hint } from '../../harness/index.ts';

/** The hints that `grade` prints for the checks of FaRM. */
export const hints: readonly Hint[] = [
  {
    checks: ['all or nothing'],
    guarantee: 'a coordinator and recovery reach the same outcome for a transaction',
    source: 'FaRM §4, §5.3',
    tests: [],
    questions: [
      'Does the coordinator act on a reply after the configuration has changed?',
      'Which records must be stored before the application may be told of a commit?',
      'Can a transaction start before its configuration has been committed?',
    ],
  },
  {
    checks: ['transactions go on', 'all transactions end', 'replicas are equal'],
    guarantee: 'every transaction is aborted or truncated, and backups apply all committed writes',
    source: 'FaRM §4',
    tests: [],
    questions: [
      'Does every request get a reply? A new skeleton does not reply yet.',
      'Which replicas must receive COMMIT-BACKUP, ABORT and TRUNCATE?',
      'What restarts a transaction that a new configuration has interrupted?',
    ],
  },
];
