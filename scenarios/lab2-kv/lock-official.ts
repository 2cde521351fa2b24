import { z } from 'zod';
import type { KvClerk, KvLayers, Lock } from '../../kvsrv/index.ts';
import type { Env } from '../../sim/index.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { hasCourseRules, rulesField } from '../../framework/definitions/define/params.ts';
import { lockIsExclusive } from './checks.ts';
import { addClerk, addServer, kvLayers } from './cluster.ts';
import { addLock } from './recorded-lock.ts';
import { stricter } from '../stricter.ts';

/** An operation that acquires and releases a lock repeatedly for a given time. */
const lockLoopIntent: z.ZodType<{ op: 'lock-loop'; lock: string; forMs: number }> = z.strictObject({
  op: z.literal('lock-loop'),
  lock: z.string(),
  forMs: z.number().min(0).max(3_600_000),
});

const editionField = z
  .literal([2025, 2026])
  .default(2026)
  .describe('year of the course; with rules=course, the tests of 2025 use only one lock');

/** Returns true if a client may hold two locks. The course's tests of 2025 never do that. */
function usesTwoLocks(params: { readonly edition: number }): boolean {
  return !(params.edition === 2025 && hasCourseRules(params));
}

/** The key that the lock protects in the official tests. */
const PROTECTED = 'l0';

/** A second lock, which every client holds once at the start. */
const OTHER = 'other';

/** How long a client holds the lock, in ms. */
const HOLD_MS = 10;

/** The time by which all clients must have finished, in ms. It is the course's limit. */
const LIMIT_MS = 120_000;

/** A run may last longer than `LIMIT_MS`, so that its failure can name the waiting client. */
const MAX_SIM_MS = LIMIT_MS + 1000;

/**
 * Waits for all clients to finish, and fails the run if they take too long. If a client is waiting
 * for a lock that has been released, the failure message names that lock.
 */
async function untilClientsDone(
  t: Pick<Tester<unknown, unknown>, 'clientsDone' | 'inTime' | 'expectInTime' | 'history'>,
): Promise<void> {
  if (await t.inTime(LIMIT_MS, t.clientsDone())) return;
  const uses = t.history.lines.map(({ client, status, input }) => {
    return { client, isDone: status === 'ok', ...(input as { op: string; name: string }) };
  });
  for (const { client, name } of uses.filter(({ op, isDone }) => op === 'acquire' && !isDone)) {
    const last = uses.findLast((use) => use.name === name && use.isDone);
    t.expectInTime('a lock that was released can be acquired', last?.op !== 'release', () => ({
      kind: `${client} waits for lock "${name}", which ${last?.client} has released`,
      subject: { node: client, key: name },
      message:
        `${client} is still waiting to acquire lock "${name}", although ${last?.client} has ` +
        'released it',
    }));
  }
  t.expectInTime('every client finishes', false, () => ({
    kind: `after ${LIMIT_MS} ms a client still waits`,
    message: `at least one client had not finished after ${LIMIT_MS} ms`,
  }));
}

function lockClients(test: string, name: string, clients: number, profile: string): Scenario {
  return defineScenario({
    name,
    test,
    stricter,
    description:
      `${clients} client(s) compete for a lock for 2 s on the ${profile} network; checks mutual ` +
      'exclusion',
    params: z.object({
      edition: editionField,
      rules: rulesField,
      clients: z.int().min(1).max(100).default(clients).describe('number of clients'),
      forMs: z
        .int()
        .min(1)
        .max(3_600_000)
        .default(2000)
        .describe('how long each client runs, in ms'),
    }),
    layers: kvLayers,
    checks: [lockIsExclusive],
    maxSimMs: MAX_SIM_MS,
    probes: [{ name: 'a lock was acquired', within: 1 }],
    plan: (_stream, params) => ({
      profile,
      clients: Array.from({ length: params.clients }, (_, i) => ({
        id: `c${i}`,
        settings: {},
        intents: [{ op: 'lock-loop', lock: 'l', forMs: params.forMs }],
      })),
    }),
    setup(t) {
      addServer(t);
      const acquisitions = new Map<string, number>();
      for (const client of t.clients) {
        const intents = t.intentsOf(client, lockLoopIntent);
        t.addClient(client.id, async (env) => {
          const clerk = addClerk(t, env);
          for (const { lock: lockName, forMs } of intents) {
            const until = env.now() + forMs;
            const lock = addLock(t, env, clerk, lockName);
            if (usesTwoLocks(t.params)) {
              const other = addLock(t, env, clerk, OTHER);
              for (const each of [lock, other]) await each.acquire();
              for (const each of [lock, other]) await each.release();
            }
            // The key must exist before any client reads it. Exactly one of the racing puts creates
            // it.
            await clerk.put(PROTECTED, '', 0);
            while (env.now() < until)
              await runCriticalSection(t, env, clerk, { lock, name: lockName, acquisitions });
          }
        });
      }
    },
    run: untilClientsDone,
  });
}

interface SharedLock {
  readonly lock: Lock;
  readonly name: string;
  /** For each client, the event in which its `acquire` last returned. */
  readonly acquisitions: Map<string, number>;
}

/**
 * Runs the critical section once: acquires the lock, writes the client's name to the protected key,
 * waits, clears the key, and releases the lock.
 */
async function runCriticalSection<P>(
  t: Tester<P, KvLayers>,
  env: Env,
  clerk: KvClerk,
  { lock, name, acquisitions }: SharedLock,
): Promise<void> {
  await lock.acquire();
  acquisitions.set(env.id, t.world.events);
  const entry = await clerk.get(PROTECTED);
  t.expect('the protected key can be read', entry.err === 'OK', () => ({
    kind: `get: "${entry.err}"`,
    message: `a get of the key that the lock protects returned ${entry.err}; expected OK`,
  }));
  t.expect('only the lock holder is in the critical section', entry.value === '', () => ({
    subject: {
      node: [entry.value, env.id],
      key: name,
      event: [entry.value, env.id].flatMap((id) => acquisitions.get(id) ?? []),
    },
    kind: `${env.id} entered while "${entry.value}" was inside`,
    message: `${env.id} acquired the lock while "${entry.value}" was still in the critical section`,
  }));
  const write = async (value: string, version: number): Promise<void> => {
    const err = await clerk.put(PROTECTED, value, version);
    const isAccepted = err === 'OK' || err === 'ErrMaybe';
    t.expect('the holder can write the protected key', isAccepted, () => ({
      kind: `put: "${err}"`,
      message: `${env.id} holds the lock, but its put of the protected key returned ${err}`,
    }));
  };
  await write(env.id, entry.version);
  await env.sleep(HOLD_MS);
  await write('', entry.version + 1);
  await lock.release();
}

const basic = defineScenario({
  name: 'lock/basic',
  test: 'TestReliableBasic',
  stricter,
  description: 'one client acquires and releases a lock once',
  params: z.object({ rules: rulesField }),
  layers: kvLayers,
  checks: [lockIsExclusive],
  setup(t) {
    addServer(t);
    t.addClient('c0', async (env) => {
      const lock = addLock(t, env, addClerk(t, env), 'l');
      await lock.acquire();
      await lock.release();
    });
  },
});

const nested = defineScenario({
  name: 'lock/nested',
  test: 'TestReliableNested',
  stricter,
  description: 'one client holds two nested locks, acquired in both orders',
  params: z.object({ edition: editionField, rules: rulesField }),
  layers: kvLayers,
  maxSimMs: MAX_SIM_MS,
  checks: [lockIsExclusive],
  setup(t) {
    addServer(t);
    t.addClient('c0', async (env) => {
      if (!usesTwoLocks(t.params)) return;
      const clerk = addClerk(t, env);
      const one = addLock(t, env, clerk, 'one');
      const two = addLock(t, env, clerk, 'two');
      await one.acquire();
      await two.acquire();
      await two.release();
      await one.release();

      await two.acquire();
      await one.acquire();
      await one.release();
      await one.acquire();
      await two.release();
      await one.release();
    });
  },
  run: untilClientsDone,
});

const RELIABLE = 'lab-reliable';
const UNRELIABLE = 'lab-unreliable';

/** The official lock tests, including those added in 2026. */
export const lockOfficial: readonly Scenario[] = [
  basic,
  nested,
  lockClients('TestOneClientReliable', 'lock/one-client-reliable', 1, RELIABLE),
  lockClients('TestManyClientsReliable', 'lock/many-clients-reliable', 10, RELIABLE),
  lockClients('TestOneClientUnreliable', 'lock/one-client-unreliable', 1, UNRELIABLE),
  lockClients('TestManyClientsUnreliable', 'lock/many-clients-unreliable', 10, UNRELIABLE),
];
