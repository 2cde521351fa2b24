import { type Hint, isolationHint, shardingHint } from '../../framework/authoring/index.ts';
import { CACHE_CHECK, DRY_RUN_CHECK, EPOCHS_SCENARIO } from './mechanism.ts';
import { LOCKS_RELEASED_CHECK, NO_DEADLOCK_CHECK, snapshotsAreWhole } from './observer.ts';
import { snapshotsShowEpochs } from './snapshot-check.ts';

/** The hints that `faultlab grade` prints when one of Chardonnay's checks fails. */
export const hints: readonly Hint[] = [
  shardingHint,
  isolationHint('chardonnay/contention'),
  {
    checks: [snapshotsShowEpochs.name],
    scenarios: [EPOCHS_SCENARIO],
    isEssential: true,
    guarantee: 'a snapshot shows the versions of a past epoch, and none of the current one',
    source: "the lab's handout",
    tests: [],
    questions: [
      'Does a range keep old versions of a key, each with the epoch of its transaction?',
      'Which epoch does readSnapshot read, and can a transaction still join that epoch?',
    ],
  },
  {
    checks: [CACHE_CHECK, DRY_RUN_CHECK],
    guarantee: 'a transaction loads its keys into the caches before it takes its first lock',
    source: "the lab's handout",
    tests: [],
    questions: [
      'Does a range wait for diskMs the first time that it reads a key, and only then?',
      'Which kind of read can load a key without holding up other transactions?',
    ],
  },
  {
    checks: [snapshotsAreWhole.name, snapshotsShowEpochs.name],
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
