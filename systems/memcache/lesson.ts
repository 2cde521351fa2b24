import {
  type Challenge,
  type Lesson,
  type RunSpec,
  scriptedSessions,
} from '../../harness/index.ts';

const run: RunSpec = { scenario: 'memcache/stale-set', seed: '1' };

/**
 * A run in which client c0 in the US writes a key, and client c1 in Europe reads the key before the
 * write has reached the European database.
 */
const laggingReplica: Partial<RunSpec> = {
  scenario: 'memcache/lagging-replica',
  params: { clusters: 1 },
  edits: {
    clients: scriptedSessions(
      [0, { op: 'write', key: 'name', value: 'Ann', atMs: 100 }],
      [1, { op: 'read', key: 'name', atMs: 300 }],
    ),
  },
};

const challenge: Challenge = {
  title: 'Make the cache wrong forever',
  text:
    'This cache accepts every set. c1 misses the key at 50 ms, and c0 overwrites it at 100 ms. ' +
    'Leave the old value in the cache permanently.',
  run: { ...run, edits: { withoutFaults: true } },
  bug: 'MC1',
  goal: { reason: 'Ann' },
  maxMoves: 2,
  startMs: 45,
  hints: [
    'The set of c1 must arrive after the deletes that follow the write.',
    "Delay the database's reply to c1, or the set that c1 sends.",
  ],
  diff: {
    file: 'systems/memcache/cache-server.ts',
    correct: 'return this.tokens.get(key) === token;',
    buggy: 'return true;',
  },
  solution: [{ do: 'delay', from: 'us-db', to: 'c1', type: 'select.reply', n: 0 }],
  debrief:
    'Both deletes found nothing to remove, and then the old value arrived. Only another write ' +
    'would remove it. With leases, a delete voids the token, so the late set is rejected.',
};

export const staleForever: Lesson = {
  name: 'stale-forever',
  title: 'How a cache becomes wrong forever',
  source: 'Memcache §3.2.1, §5',
  text:
    'Web servers fill the cache after a miss, and delete the key after a write. A value that is ' +
    'stale for a moment is acceptable. This lesson shows two races that make it stale forever.',
  run,
  steps: [
    {
      act: 'Race a slow reader against a write, without leases',
      change: { specimen: 'MC1' },
      ask: {
        question:
          'c1 fetches "Ann" slowly. Meanwhile c0 writes "Bob" and ' +
          'deletes the key. What is cached in the end?',
        options: ['Nothing', 'Ann', 'Bob'],
        answer: 'Ann',
      },
      windowMs: [45, 260],
      say:
        'The set of c1 arrives after the deletes. No further ' +
        'delete is coming, so the cache keeps "Ann".',
      highlight: [
        { message: 'select.reply', to: 'c1', note: 'Ann, delayed' },
        { message: 'commit' },
        { message: 'delete', from: 'c0' },
        { message: 'set', from: 'c1' },
        { panel: 'Copies', ids: ['us-a0'], note: 'stale until the next write' },
      ],
      reason: 'Ann',
    },
    {
      act: 'Check the lease',
      ask: {
        question: 'The miss gave c1 a lease token. What does the cache do with the late set?',
        options: ['It stores the value', 'It rejects the set'],
        answer: 'It rejects the set',
      },
      windowMs: [45, 260],
      say:
        'The delete voided the token, so the cache rejects the ' +
        'set. The next reader misses and fetches "Bob".',
      highlight: [
        { message: 'get.reply', to: 'c1', note: 'miss, with a token' },
        { message: 'delete', from: 'c0' },
        { message: 'set.reply', to: 'c1', note: 'set rejected' },
        { panel: 'Copies', ids: ['us-a0'], note: 'the stale value stays out' },
      ],
    },
    {
      act: 'Let the master region delete keys in Europe',
      change: { ...laggingReplica, specimen: 'MC3' },
      ask: {
        question:
          'The delete reaches Europe before the write does, and then c1 misses. Do leases help?',
        options: ['Yes', 'No'],
        answer: 'No',
      },
      windowMs: [95, 800],
      say:
        'The delete arrives first. c1 then misses, gets a valid token, and caches the old, ' +
        'empty value of the lagging replica. When "Ann" reaches the replica, no further ' +
        'delete follows.',
      highlight: [
        { message: 'delete', from: 'us-daemon', to: 'eu-a0' },
        { message: 'select.reply', from: 'eu-db', note: 'old value: empty' },
        { message: 'set', from: 'c1' },
        { node: 'eu-db', note: 'gets the write last' },
        {
          panel: 'Copies',
          ids: ['eu-db', 'eu-a0'],
          note: 'the replica now has "Ann", but the empty value stays cached',
        },
      ],
      reason: 'name',
    },
    {
      act: "Send the deletes from each region's own log",
      change: laggingReplica,
      ask: {
        question: 'c1 caches the old value again. How long does it stay?',
        options: ['Forever', 'Until the replica has the write'],
        answer: 'Until the replica has the write',
      },
      windowMs: [290, 800],
      say:
        "Europe's daemon deletes the key when the write appears in the " +
        "replica's log. Every later miss reads the new value.",
      highlight: [
        { message: 'set', from: 'c1' },
        { message: 'delete', from: 'eu-daemon', to: 'eu-a0' },
        { node: 'eu-db', note: 'has the write' },
        { panel: 'Copies', ids: ['eu-db', 'eu-a0'], note: 'the stale value has been deleted' },
      ],
    },
  ],
  challenge,
};
