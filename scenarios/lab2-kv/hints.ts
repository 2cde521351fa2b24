import type { Hint } from '../../framework/pack/pack.ts';
import { labHints } from '../handout-rules.ts';

const UNRELIABLE = ['TestUnreliableNet'];

/** Debugging hints for students. Each is shown when one of the checks that it lists fails. */
export const hints: readonly Hint[] = labHints([
  {
    checks: [
      'get returns the result that the contract specifies',
      'put returns the result that the contract specifies',
      'the protected key can be read',
    ],
    guarantee: 'Get and Put return OK, ErrNoKey and ErrVersion as the lab specifies',
    source: 'lab 2: the specification of Put and Get',
    part: '2',
    tests: ['TestReliablePut'],
  },
  {
    checks: [
      'every put succeeds',
      'each put is applied exactly once',
      'a clerk returns the result that the server sent',
      'a clerk returns a definite result only if its replies prove it',
      'each round adds one version',
      'a put whose reply was lost returns ErrMaybe',
      'every append appears exactly once, and in order',
      "a get returns a value that contains the client's own last append",
    ],
    guarantee: 'a put is applied at most once, and returns ErrMaybe only if its outcome is unknown',
    source: 'lab 2: the clerk, on a network that drops messages',
    part: '2',
    tests: UNRELIABLE,
  },
  {
    checks: ['the version counts the successful puts', 'the version counts the puts'],
    guarantee: 'exactly one of several puts with the same current version succeeds',
    source: 'lab 2: TestPutConcurrentReliable',
    part: '2',
    tests: ['TestPutConcurrentReliable'],
  },
  {
    checks: ['the history is linearizable'],
    guarantee: 'Linearizability: each operation takes effect once, between its call and its return',
    source: 'Herlihy and Wing 1990; lab 2',
    part: '2',
    tests: ['TestPutConcurrentReliable', ...UNRELIABLE],
  },
  {
    checks: [
      'at most one client holds a lock at a time',
      'only the lock holder is in the critical section',
      'the holder can write the protected key',
    ],
    guarantee: 'Mutual exclusion: at most one client is between Acquire and Release',
    source: 'lab 2: the lock',
    part: '2',
    tests: ['TestManyClientsReliable', 'TestManyClientsUnreliable'],
  },
  {
    checks: [
      'a lock that was released can be acquired',
      'release returns without waiting',
      'every client finishes',
    ],
    guarantee:
      'acquire returns once no other client holds the lock; different names are independent',
    source: 'lab 2: the lock',
    part: '2',
    tests: ['TestReliableNested', 'TestOneClientReliable'],
  },
  {
    checks: ['all clients finish after the faults have ended'],
    guarantee: 'every operation returns after all faults have ended',
    source: 'lab 2: a clerk retries until it receives a reply',
    part: '2',
    tests: UNRELIABLE,
  },
  {
    checks: [
      'a clerk retries until it gets a reply',
      'a clerk returns only after a server has sent a result',
    ],
    guarantee: 'a clerk retries until it receives a reply, however long that takes',
    source: 'lab 2: the clerk',
    part: '2',
    tests: [],
  },
  {
    checks: ['a clerk pauses between retries'],
    guarantee: 'a waiting client sleeps between attempts',
    source: 'lab 2: the pause of 100 ms between retries',
    part: '2',
    tests: [],
  },
  {
    checks: ['the server stores no state per client'],
    guarantee: 'the server stores no per-client state',
    source: 'lab 2: TestMemPutManyClientsReliable',
    part: '2',
    tests: ['TestMemPutManyClientsReliable'],
  },
  {
    checks: ['a write is durable before the server reveals it'],
    guarantee: 'a write survives a crash once any client has learned of it',
    source: 'lab 2: the server',
    part: '2',
    tests: [],
  },
  {
    checks: [
      'the disk stores nothing per client or request',
      'the memory holds nothing per client or request',
    ],
    scenarios: ['kv/growth'],
    isEssential: true,
    guarantee:
      'versions make a put safe to retry, so the server stores only the current value of each key',
    source: 'lab 2: the server',
    part: '2',
    tests: [],
  },
]);
