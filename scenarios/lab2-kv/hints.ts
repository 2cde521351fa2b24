import type { Hint } from '../../harness/define/pack.ts';

const UNRELIABLE = ['TestUnreliableNet'];

/** Debugging hints for students. Each is shown when one of the checks that it lists fails. */
export const hints: readonly Hint[] = [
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
    questions: [
      'What does Put return if the key exists or is missing, and the version matches or differs?',
    ],
  },
  {
    checks: [
      'every put succeeds',
      'each put is applied exactly once',
      'a clerk returns the result that the server sent',
      'a clerk returns a definite result only if its replies prove it',
      'each round adds one version',
      'every append appears exactly once, and in order',
      "a get returns a value that contains the client's own last append",
    ],
    guarantee: 'a put is applied at most once, and returns ErrMaybe only if its outcome is unknown',
    source: 'lab 2: the clerk, on a network that drops messages',
    part: '2',
    tests: UNRELIABLE,
    questions: [
      'What does a clerk know about its first attempt after it has retransmitted a request?',
      'When does ErrVersion no longer prove that the put was not applied?',
    ],
  },
  {
    checks: ['the version counts the successful puts', 'the version counts the puts'],
    guarantee: 'exactly one of several puts with the same current version succeeds',
    source: 'lab 2: TestPutConcurrentReliable',
    part: '2',
    tests: ['TestPutConcurrentReliable'],
    questions: ['What can run between the version check and the write?'],
  },
  {
    checks: ['the history is linearizable'],
    guarantee: 'Linearizability: each operation takes effect once, between its call and its return',
    source: 'Herlihy and Wing 1990; lab 2',
    part: '2',
    tests: ['TestPutConcurrentReliable', ...UNRELIABLE],
    questions: [
      'At what point does each operation in the history take effect?',
      'What does a client know after ErrVersion, and after ErrMaybe?',
      'Which state must survive a crash so that earlier replies remain true?',
    ],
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
    questions: [
      'How does a client know that it holds the lock, including after ErrMaybe?',
      "How does a client distinguish its own ID in the lock from another client's?",
    ],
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
    questions: [
      'Which key does Release write if the client holds, or has held, a second lock?',
      "Which state belongs to a single lock, and which is shared by all of a client's locks?",
      'Which client holds the lock if the Put in Acquire returned ErrMaybe?',
    ],
  },
  {
    checks: ['all clients finish after the faults have ended'],
    guarantee: 'every operation returns after all faults have ended',
    source: 'lab 2: a clerk retries until it receives a reply',
    part: '2',
    tests: UNRELIABLE,
    questions: [
      'Which loops can run forever?',
      'If the outcome of a release is unknown, what ensures that the lock is freed?',
    ],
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
    questions: ['Does the clerk limit the number of retries or their total time?'],
  },
  {
    checks: ['a clerk pauses between retries'],
    guarantee: 'a waiting client sleeps between attempts',
    source: 'lab 2: the pause of 100 ms between retries',
    part: '2',
    tests: [],
    questions: ['How many requests does a client send per second while it waits?'],
  },
  {
    checks: ['the server stores no state per client'],
    guarantee: 'the server stores no per-client state',
    source: 'lab 2: TestMemPutManyClientsReliable',
    part: '2',
    tests: ['TestMemPutManyClientsReliable'],
    questions: ['What does the server still store after all clients have finished?'],
  },
  {
    checks: ['a write is durable before the server reveals it'],
    guarantee: 'a write survives a crash once any client has learned of it',
    source: 'lab 2: the server',
    part: '2',
    tests: [],
    questions: ['If the server crashed right after this reply, what would it read from its disk?'],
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
    questions: ['What does the server still store about a put after its key has been overwritten?'],
  },
];
