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
  type LockRules,
  type ServerRules,
} from '../../kvsrv/index.ts';
import type { Bug } from '../../framework/pack/define-pack.ts';

type Wrong = Pick<Bug, 'layers'>;

const withServer = (rule: Partial<ServerRules>): Wrong => ({
  layers: { makeKvServer: kvServer({ ...serverRules, ...rule }, serverPorts) },
});
const withClerk = (rule: Partial<ClerkRules>): Wrong => ({
  layers: { makeKvClerk: kvClerk({ ...clerkRules, ...rule }, clerkPorts) },
});
const withLock = (rule: Partial<LockRules>): Wrong => ({
  layers: { makeLock: lock({ ...lockRules, ...rule }, lockPorts) },
});

const KV_SCENARIOS = ['kv/unreliable-net', 'kv/chaos'];

/** The known bugs of lab 2. Each occurs in a real solution, or the course warns about it. */
export const bugs: readonly Bug[] = [
  {
    id: 'KV1',
    title: 'ErrMaybe is never returned',
    guarantee: 'ErrVersion means that the put was definitely not applied',
    lesson:
      'A retransmitted put can be rejected because its first transmission was applied and only ' +
      'the reply was lost. If the clerk then returns ErrVersion, the caller wrongly concludes ' +
      'that the put had no effect.',
    scenarios: KV_SCENARIOS,
    ...withClerk({ outcome: (err) => err }),
  },
  {
    id: 'KV3',
    title: 'The clerk does not treat its first retry as a retransmission',
    guarantee: 'ErrVersion means that the put was definitely not applied',
    lesson:
      'A clerk must remember that it has sent a put as soon as the first attempt fails, and ' +
      'not only after a second failure. Otherwise it returns ErrVersion instead of ErrMaybe in ' +
      'the most common case, a single lost reply.',
    scenarios: KV_SCENARIOS,
    ...withClerk({
      outcome: (err, { failed }) => (err !== 'OK' && failed > 1 ? 'ErrMaybe' : err),
    }),
  },
  {
    id: 'KV5',
    title: 'A put stores its version argument instead of incrementing it',
    guarantee: 'the version of a key counts its writes',
    lesson:
      'The version argument of a put is the version that the key must have before the put. The ' +
      'server must store that version plus one. Otherwise every later put with the same ' +
      'version also succeeds, and updates are lost.',
    scenarios: ['kv/reliable-put', 'kv/put-concurrent-reliable', 'kv/chaos'],
    ...withServer({ written: (_entry, { value, version }) => ({ value, version }) }),
  },
  {
    id: 'KV7',
    title: 'The mutex is released between the version check and the write',
    seam: 'contract',
    guarantee: 'at most one of two puts with the same version succeeds',
    lesson:
      'The version check and the write must be in the same critical section. Otherwise another ' +
      'put can change the version between them.',
    scenarios: ['kv/put-concurrent-reliable', 'kv/chaos'],
    edit: {
      file: 'examples/kv-async.ts',
      find: '      // The mutex must stay locked from the version check to the write.\n',
      replace: '      this.mutex.unlock();\n      await this.mutex.lock();\n',
    },
  },
  {
    id: 'KV9',
    title: 'The clerk retries without a pause',
    seam: 'port',
    guarantee: 'a clerk does not flood the server',
    class: 'performance',
    lesson:
      'If requests fail quickly, a retry loop without a pause sends as fast as the network ' +
      'allows. All clerks do this at once, just when the server is recovering and is busiest.',
    scenarios: ['kv/chaos', 'lock/chaos'],
    layers: { makeKvClerk: kvClerk(clerkRules, { ...clerkPorts, pause: async () => {} }) },
  },
  {
    id: 'LK1',
    title: 'Acquire treats ErrMaybe as success',
    guarantee: 'at most one client holds a lock',
    lesson:
      'ErrMaybe means that the outcome is unknown. The put may have been rejected because ' +
      'another client took the lock, so the client must read the key to see whose ID it holds.',
    scenarios: ['lock/many-clients-unreliable', 'lock/chaos'],
    ...withLock({ hasAcquired: (outcome) => outcome === 'OK' || outcome === 'ErrMaybe' }),
  },
  {
    id: 'LK3',
    title: 'Release treats ErrMaybe as success',
    guarantee: 'a lock that is released can be acquired again',
    class: 'liveness',
    lesson:
      'A release that returned ErrMaybe may never have been applied. The client believes that ' +
      'the lock is free, but the server still records it as held, so all clients wait forever.',
    scenarios: ['lock/chaos'],
    ...withLock({ hasReleased: (outcome) => outcome === 'OK' || outcome === 'ErrMaybe' }),
  },
  {
    id: 'LK5',
    title: 'All clients have the same ID',
    guarantee: 'at most one client holds a lock',
    lesson:
      "The client ID that is stored under the lock's key is the only record of which client " +
      "holds the lock. If two clients use the same ID, each mistakes the other's lock for its " +
      'own.',
    scenarios: ['lock/many-clients-reliable', 'lock/chaos'],
    ...withLock({ holderId: () => 'client' }),
  },
  {
    id: 'LK7',
    title: 'All locks share one key',
    guarantee: 'locks with different names are independent',
    class: 'liveness',
    lesson:
      "If the key does not depend on the lock's name, all locks are the same lock. A client " +
      'that holds one lock and acquires another then deadlocks with itself.',
    scenarios: ['lock/nested', 'lock/chaos'],
    ...withLock({ keyOf: () => 'lock' }),
  },
];
