import type { Hint } from '../../framework/authoring/index.ts';
import {
  CONFIRMED_CHECK,
  GUTTER_CHECK,
  HIT_CHECK,
  LOCAL_CHECK,
  LOOK_ASIDE_CHECK,
  SOURCE_CHECK,
  STALE_VALUE_CHECK,
  STALENESS_CHECK,
  WARM_CHECK,
} from './mechanism.ts';
import { COMMITTED_CHECK, OWN_WRITES_CHECK } from './observer.ts';
import { CACHE_DOWN_CHECK, ONE_DATABASE_READ_CHECK } from './scenarios.ts';

export const hints: readonly Hint[] = [
  {
    checks: [OWN_WRITES_CHECK, COMMITTED_CHECK],
    guarantee:
      'once a web server has written a key and its cache has confirmed the delete, that web ' +
      'server never reads an older value',
    source: 'Scaling Memcache at Facebook §4.1, §5',
    tests: [],
    questions: [
      'Does a write set the remote marker before it commits, and delete the cached key after ' +
        'it commits?',
      'After a cache miss, does the web server hold a lease token before it checks the ' +
        'remote marker and reads the database?',
      'Does every write have a unique ID, and does the web server wait for the write to ' +
        'commit?',
    ],
  },
  {
    checks: [LOOK_ASIDE_CHECK],
    isEssential: true,
    guarantee: 'the web servers of a cluster share one cache, which holds only what they have read',
    source: 'Scaling Memcache at Facebook §2',
    tests: [],
    questions: [
      'Does every read ask `cacheOf(cluster, key)`, or does a web server keep values itself?',
      'Do a write and the daemon delete a key, or do they store its new value?',
    ],
  },
  {
    checks: [ONE_DATABASE_READ_CHECK],
    isEssential: true,
    guarantee: 'a lease lets only one of the web servers that miss a key read the database',
    source: 'Scaling Memcache at Facebook §3.2.1',
    tests: [],
    questions: [
      "What does the cache reply to a miss while another web server holds the key's lease token?",
      'Is the value null cached too?',
    ],
  },
  {
    checks: [CACHE_DOWN_CHECK, GUTTER_CHECK],
    guarantee: 'a failed cache server blocks no reader, and does not expose the database',
    source: 'Scaling Memcache at Facebook §3.2.1, §3.3',
    tests: [],
    questions: [
      'Does a web server give up on a cache server after one timeout?',
      'Does a web server store in the gutter what it has read from the database instead?',
    ],
  },
  {
    checks: [STALENESS_CHECK],
    guarantee: 'a failed cache server does not keep values stale for long, here or elsewhere',
    source: 'Scaling Memcache at Facebook §3.3, §5',
    tests: [],
    questions: [
      'Does the daemon keep reading the log while one cache server does not confirm its deletes?',
      'Does a gutter entry expire even if it is read all the time?',
    ],
  },
  {
    checks: [HIT_CHECK],
    isEssential: true,
    guarantee: 'once a value is cached, reads in that cluster cause no load on any database',
    source: 'Scaling Memcache at Facebook §2',
    tests: [],
    questions: [
      "After a miss, does the web server store the value in its cluster's cache server?",
      'Is the value null cached too?',
      'Does the daemon delete a key again although nobody has written it since?',
    ],
  },
  {
    checks: [SOURCE_CHECK, CONFIRMED_CHECK],
    guarantee: 'the results of read and write describe what really happened',
    source: "the system's handout",
    tests: [],
    questions: [
      'Does a read that has queried a database return the source "database"?',
      'Does a write delete the key in its own cluster, and wait for the reply?',
    ],
  },
  {
    checks: [LOCAL_CHECK, WARM_CHECK],
    guarantee: 'a miss is served from the cheapest source that is known to be current',
    source: 'Scaling Memcache at Facebook §4.3, §5',
    tests: [],
    questions: [
      'Does the daemon remove each remote marker, and does an unmarked key use the local database?',
      'Does a cold cache accept values from the warm cluster again once the hold-off is over?',
    ],
  },
  {
    checks: [STALE_VALUE_CHECK],
    guarantee: 'a deleted value replaces the wait for a lease, briefly and only on request',
    source: 'Scaling Memcache at Facebook §3.2.1',
    tests: [],
    questions: [
      "A write causes two deletes, the writer's and the daemon's. Does the second lose the value?",
      'When does a deleted value expire, and who may receive it until then?',
    ],
  },
];
