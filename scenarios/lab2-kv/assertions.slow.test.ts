import { describe, expect, test } from 'vitest';
import {
  clerkPorts,
  clerkRules,
  kvClerk,
  kvServer,
  lock,
  lockPorts,
  lockRules,
  serverPorts,
  serverRules,
  type ClerkRules,
  type GetReply,
  type KvLayers,
  type KvServer,
  type LockRules,
  type ServerRules,
} from '../../kvsrv/index.ts';
import { packs } from '../catalogue.ts';
import { lab2Edits } from '../testing/wrong-solutions/lab2.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { findDiscrepancies, withTitles, type BrokenCase } from '../testing/broken-code.ts';

const registry = new Registry(packs);

const server = (rules: Partial<ServerRules>): Partial<KvLayers> => ({
  makeKvServer: kvServer({ ...serverRules, ...rules }, serverPorts),
});
const clerk = (rules: Partial<ClerkRules>): Partial<KvLayers> => ({
  makeKvClerk: kvClerk({ ...clerkRules, ...rules }, clerkPorts),
});
const locks = (rules: Partial<LockRules>): Partial<KvLayers> => ({
  makeLock: lock({ ...lockRules, ...rules }, lockPorts),
});

/**
 * Returns the reference server, with each reply to a get altered by `change`. Its argument `n`
 * counts the gets.
 */
function gets(change: (reply: GetReply, key: string, n: number) => GetReply): Partial<KvLayers> {
  return {
    makeKvServer(env): KvServer {
      const { handlers } = kvServer(serverRules, serverPorts)(env);
      let n = 0;
      const get = async (args: { key: string }): Promise<GetReply> =>
        change(await handlers.get(args), args.key, n++);
      return { handlers: { ...handlers, get } };
    },
  };
}

/** A server that writes its entries without syncing them. */
const unsynced: Partial<KvLayers> = {
  makeKvServer: kvServer(serverRules, {
    ...serverPorts,
    persist: (env, key, entry) => env.disk.write(`kv/${key}`, JSON.stringify(entry)),
    recover(env) {
      try {
        return serverPorts.recover(env);
      } catch {
        // A crash left a file incomplete, so start with no keys.
        return new Map();
      }
    },
  }),
};
const never = new Promise<never>(() => {});
const noLock: Partial<KvLayers> = {
  makeLock: () => ({ acquire: async () => {}, release: async () => {} }),
};
/**
 * A fake lock whose `acquire` only sleeps for a random time, so that a client can enter the
 * critical section while another client is in it.
 */
const lateNoLock: Partial<KvLayers> = {
  makeLock: (env) => ({
    acquire: () => env.sleep(env.random.below(100)),
    release: async () => {},
  }),
};
/** A clerk that gives up after the first failed attempt, regardless of its timeout. */
const hasty: Partial<KvLayers> = {
  makeKvClerk: (env, peer) => kvClerk(clerkRules, clerkPorts)(env, peer, { patienceMs: 0 }),
};
/** A clerk that waits forever if its first request fails. */
const patient: Partial<KvLayers> = {
  makeKvClerk: kvClerk(clerkRules, { ...clerkPorts, pause: () => never }),
};
const impatient: Partial<KvLayers> = {
  makeKvClerk: kvClerk(clerkRules, { ...clerkPorts, pause: async () => {} }),
};

const PUT = 'put returns the result that the contract specifies';
const GET = 'get returns the result that the contract specifies';
const HOLDER = 'the holder can write the protected key';
const END = 'the run finishes';
const HEALED = 'all clients finish after the faults have ended';

const kvCases: readonly BrokenCase<Partial<KvLayers>>[] = [
  {
    broken: 'a server that refuses to create a key',
    scenario: 'kv/reliable-put',
    layers: server({ judgePut: (entry) => (entry === undefined ? 'ErrNoKey' : 'OK') }),
    check: PUT,
    says: /version 0 returned ErrNoKey; expected OK/,
  },
  {
    broken: 'a server that takes a put at an old version',
    scenario: 'kv/reliable-put',
    layers: server({
      judgePut: (entry, { version }) => (entry || version === 0 ? 'OK' : 'ErrNoKey'),
    }),
    check: PUT,
    says: /version 0 returned OK; expected ErrVersion/,
  },
  {
    broken: 'a server that creates a key at any version',
    scenario: 'kv/reliable-put',
    layers: server({
      judgePut: (entry, { version }) =>
        entry === undefined || entry.version === version ? 'OK' : 'ErrVersion',
    }),
    check: PUT,
    says: /version 1 returned OK; expected ErrNoKey/,
  },
  {
    broken: 'a server that says ErrVersion where there is no key',
    scenario: 'kv/reliable-put',
    layers: server({
      judgePut: (entry, { version }) => ((entry?.version ?? 0) === version ? 'OK' : 'ErrVersion'),
    }),
    check: PUT,
    says: /version 1 returned ErrVersion; expected ErrNoKey/,
  },
  {
    broken: 'a get that returns a wrong value',
    scenario: 'kv/reliable-put',
    layers: gets((reply) => ({ ...reply, value: `${reply.value}!` })),
    check: GET,
    says: /after one put .* get returned .*6\.5840!/,
  },
  {
    broken: 'a get that returns a wrong version',
    scenario: 'kv/reliable-put',
    layers: gets((reply) => ({ ...reply, version: reply.version + 1 })),
    check: GET,
    says: /version:2/,
  },
  {
    broken: 'a get that returns ErrNoKey for an existing key',
    scenario: 'kv/reliable-put',
    layers: gets((reply) => ({ ...reply, err: 'ErrNoKey' })),
    check: GET,
  },
  {
    broken: 'a get that returns OK for a missing key',
    scenario: 'kv/reliable-put',
    layers: gets((reply) => ({ ...reply, err: 'OK' })),
    check: GET,
    says: /a key that does not exist returned OK/,
  },
  {
    broken: 'a get that invents a value for a missing key',
    scenario: 'kv/reliable-put',
    layers: gets((reply) => (reply.err === 'OK' ? reply : { ...reply, value: 'ghost' })),
    check: 'the history is linearizable',
  },
  {
    broken: 'a put that does not increment the version',
    scenario: 'kv/put-concurrent-reliable',
    layers: server({ written: (_entry, { value, version }) => ({ value, version }) }),
    check: 'the version counts the successful puts',
  },
  {
    broken: 'a put that increments the version by two',
    scenario: 'kv/put-concurrent-reliable',
    layers: server({ written: (_entry, { value, version }) => ({ value, version: version + 2 }) }),
    check: 'the version counts the successful puts',
  },
  {
    broken: 'one get with a stale version and the current value',
    scenario: 'kv/put-concurrent-reliable',
    layers: gets((reply, _key, n) =>
      n === 400 ? { ...reply, version: reply.version - 1 } : reply,
    ),
    check: 'the history is linearizable',
    says: /^client \S+ read value .* at version \d+ of key "k", but /,
  },
  {
    broken: 'gets with the wrong error and the right value',
    scenario: 'kv/unreliable-net',
    layers: gets((reply) => ({ ...reply, err: 'ErrNoKey' })),
    check: 'the history is linearizable',
  },
  {
    broken: 'a clerk that never says ErrMaybe',
    scenario: 'kv/unreliable-net',
    layers: clerk({ outcome: (err) => err }),
    check: 'each put is applied exactly once',
    says: /version (\d+) returned ErrVersion .* the key had version \1 /,
  },
  {
    broken: 'a clerk that returns ErrMaybe without retrying',
    scenario: 'kv/unreliable-net',
    layers: hasty,
    check: 'each put is applied exactly once',
    says: /after ErrMaybe and returned OK/,
  },
  {
    broken: 'a server that writes another value',
    scenario: 'kv/unreliable-net',
    layers: server({ written: (entry) => ({ value: '0', version: (entry?.version ?? 0) + 1 }) }),
    check: 'each round adds one version',
    says: /round 1, get returned "0" with version 2/,
  },
  {
    broken: 'a get with a version too high',
    scenario: 'kv/unreliable-net',
    layers: gets((reply) => ({ ...reply, version: reply.version + 1 })),
    check: 'each round adds one version',
  },
  {
    broken: 'a server that refuses one put of many',
    scenario: 'kv/memory-many-clerks',
    params: { clerks: 100 },
    layers: server({
      judgePut: (entry, args) =>
        args.version === 2050 ? 'ErrVersion' : serverRules.judgePut(entry, args),
    }),
    check: 'every put succeeds',
    says: /clerk 2050 returned ErrVersion/,
  },
  {
    broken: 'clerks that give up',
    scenario: 'kv/long-outage',
    layers: hasty,
    check: 'a clerk retries until it gets a reply',
    says: /^the putter's call returned \d+ ms before it could reach any server$/,
  },
  {
    broken: 'a server that returns OK for a missing key',
    scenario: 'kv/chaos',
    layers: gets((reply) => ({ ...reply, err: 'OK' })),
    check: 'the history is linearizable',
    says: /returned OK with value "" and version 0, which is not a valid result/,
  },
  {
    broken: 'a server that forgets a key when it crashes',
    scenario: 'kv/chaos',
    layers: {
      makeKvServer: kvServer(serverRules, { ...serverPorts, recover: () => new Map() }),
    },
    check: 'the history is linearizable',
    seeds: 20,
  },
  {
    broken: 'a server that answers before it has written',
    scenario: 'kv/chaos',
    layers: { makeKvServer: kvServer(serverRules, { ...serverPorts, persist: () => {} }) },
    check: 'the history is linearizable',
    seeds: 20,
  },
  {
    broken: 'a server that accepts a future version',
    scenario: 'kv/any-version',
    layers: server({
      judgePut: (entry, args) =>
        entry !== undefined && args.version > entry.version
          ? 'OK'
          : serverRules.judgePut(entry, args),
    }),
    check: 'the history is linearizable',
  },
  {
    broken: 'a server that returns OK for a missing key',
    scenario: 'kv/in-memory',
    layers: gets((reply) => ({ ...reply, err: 'OK' })),
    check: 'the history is linearizable',
  },
  {
    broken: 'a server that answers before it has written',
    scenario: 'kv/crash-points',
    layers: { makeKvServer: kvServer(serverRules, { ...serverPorts, persist: () => {} }) },
    check: 'the history is linearizable',
    seeds: 20,
  },
  {
    broken: 'a server that ignores a failed write',
    scenario: 'kv/disk-errors',
    layers: {
      makeKvServer: kvServer(serverRules, {
        ...serverPorts,
        persist(...args) {
          try {
            serverPorts.persist(...args);
          } catch {}
        },
      }),
    },
    check: 'the history is linearizable',
    seeds: 10,
  },
  {
    broken: 'a clerk that waits forever for a lost reply',
    scenario: 'kv/chaos',
    layers: patient,
    check: HEALED,
    class: 'liveness',
    says: /\d+ operations? w\w+ still pending 30000 ms after all faults ended/,
  },
  {
    broken: 'a server that writes and does not sync',
    scenario: 'kv/chaos',
    layers: unsynced,
    check: 'the history is linearizable',
    seeds: 40,
  },
  {
    broken: 'a clerk that tries again without a pause',
    scenario: 'kv/chaos',
    layers: impatient,
    check: 'a clerk pauses between retries',
    class: 'performance',
    seeds: 20,
    says: /more than 20 requests within 100 ms/,
  },
  {
    broken: 'a clerk that never returns ErrMaybe',
    scenario: 'kv/each-rpc',
    layers: clerk({ outcome: (err) => err }),
    check: 'the history is linearizable',
  },
  {
    broken: 'a clerk that returns ErrMaybe after every retry',
    scenario: 'kv/chaos',
    layers: clerk({ outcome: (err, { sent }) => (sent > 1 ? 'ErrMaybe' : err) }),
    check: 'a clerk returns the result that the server sent',
    seeds: 10,
    says: /replied OK to c\d's put of k\d+, but the clerk returned ErrMaybe/,
  },
  {
    broken: 'a server that never answers',
    scenario: 'kv/reliable-put',
    layers: { makeKvServer: () => ({ handlers: { get: () => never, put: () => never } }) },
    check: END,
    class: 'liveness',
  },
];

const lockCases: readonly BrokenCase<Partial<KvLayers>>[] = [
  {
    broken: 'an acquire that never returns',
    scenario: 'lock/basic',
    layers: { makeLock: () => ({ acquire: () => never, release: async () => {} }) },
    check: END,
    class: 'liveness',
    says: /1 operation is pending/,
  },
  {
    broken: 'a release that never returns',
    scenario: 'lock/basic',
    layers: { makeLock: () => ({ acquire: async () => {}, release: () => never }) },
    check: END,
    class: 'liveness',
  },
  {
    broken: 'a lock that uses one key for all names',
    scenario: 'lock/nested',
    layers: locks({ keyOf: () => 'lock' }),
    check: 'every client finishes',
    class: 'liveness',
    says: /had not finished after 120000 ms/,
  },
  ...['lock/one-client-reliable', 'lock/one-client-unreliable'].flatMap(
    (scenario): BrokenCase<Partial<KvLayers>>[] => [
      {
        broken: 'a server that loses the protected key',
        scenario,
        layers: gets((reply, key) => (key === 'l0' ? { ...reply, err: 'ErrNoKey' } : reply)),
        check: 'the protected key can be read',
        says: /that the lock protects returned ErrNoKey/,
      },
      {
        broken: 'a server that refuses the holder',
        scenario,
        layers: server({
          judgePut: (entry, args) =>
            args.value === 'c0' ? 'ErrVersion' : serverRules.judgePut(entry, args),
        }),
        check: HOLDER,
      },
    ],
  ),
  {
    broken: 'a clerk that denies its own writes',
    scenario: 'lock/one-client-unreliable',
    layers: clerk({ outcome: (err) => err }),
    check: HOLDER,
    seeds: 10,
    says: /put of the protected key returned ErrVersion/,
  },
  ...['lock/many-clients-reliable', 'lock/many-clients-unreliable'].map((scenario) => ({
    broken: 'a lock that locks nothing',
    scenario,
    layers: lateNoLock,
    check: 'only the lock holder is in the critical section',
    seeds: 10,
    says: /acquired the lock while "c\d" was still in/,
  })),
  ...['lock/chaos', 'lock/in-memory', 'lock/lost-puts'].map((scenario) => ({
    broken: 'a lock that locks nothing',
    scenario,
    layers: noLock,
    check: 'at most one client holds a lock at a time',
  })),
  {
    broken: 'a release that leaves the lock taken',
    scenario: 'lock/chaos',
    layers: {
      makeLock: (env, own, name) => {
        const { acquire } = lock(lockRules, lockPorts)(env, own, name);
        return { acquire, release: async () => {} };
      },
    },
    check: HEALED,
    class: 'liveness',
  },
  {
    broken: 'a clerk that tries again without a pause',
    scenario: 'lock/chaos',
    layers: impatient,
    check: 'a clerk pauses between retries',
    class: 'performance',
    seeds: 40,
  },
];

describe.each([
  { part: 'key/value', cases: kvCases },
  { part: 'lock', cases: lockCases },
])('each assertion catches a bug: $part', ({ cases }) => {
  test.each(withTitles(cases))('%s', async (_title, guard) => {
    expect(await findDiscrepancies(registry.scenario(guard.scenario), guard)).toEqual([]);
  });
});

test('every scenario of lab 2 has a failing case, here or for a rule', () => {
  const guarded = new Set([
    ...[...kvCases, ...lockCases].map(({ scenario }) => scenario),
    ...lab2Edits.edits.map(({ shows }) => shows[0]),
  ]);
  const lab2 = registry.scenarios.filter(({ lab }) => lab === 2).map(({ name }) => name);

  // The two memory scenarios differ only in their limits, so one case covers both.
  expect(lab2.filter((name) => !guarded.has(name))).toEqual(['kv/memory-many-clerks-2025']);
});
