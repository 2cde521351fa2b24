import { z } from 'zod';
import type { KvClerk, ReplicatedKvLayers } from '../../../kvsrv/index.ts';
import type { Env } from '../../../sim/index.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import { readBack } from '../../../framework/authoring/workload/keyed.ts';
import { oneRunIn } from '../../../framework/definitions/judge/probes.ts';
import { kvIsLinearizable } from '../../lab2-kv/checks.ts';
import { addKvServers, addRecordedClerk, replicatedKvLayers } from '../cluster.ts';
import { throughTroubles } from '../fault-round.ts';
import { maxRaftStateField } from '../service-fields.ts';

/** The key to which all clients append. */
const KEY = 'k';

/**
 * The schema of a client's workload in a plan: append or read at random until the run is over, and
 * pause for up to `thinkMs` between operations.
 */
const intent: z.ZodType<{ op: 'append-or-get'; thinkMs: number }> = z.strictObject({
  op: z.literal('append-or-get'),
  thinkMs: z.int().min(0).default(0),
});

/**
 * A scenario in which clients append to one key, modelled on the course's 2024 tests. Half of the
 * operations are appends, each implemented as a get followed by a versioned put. Each client's
 * appends must all appear in the value exactly once and in order.
 */
export const kvAppends: Scenario = defineScenario({
  name: 'kvraft/appends',
  description:
    'clients append to one key, as in the 2024 lab; no append is lost, duplicated or reordered',
  params: z.object({
    clients: z.int().min(1).max(50).default(5).describe('number of clients'),
    servers: z.int().min(1).max(9).default(5).describe('number of servers'),
    partitions: z.boolean().default(true).describe('partition the servers repeatedly'),
    crashes: z.boolean().default(true).describe('crash and restart all servers'),
    unreliable: z.boolean().default(true).describe('drop and delay requests and replies'),
    maxRaftState: maxRaftStateField(-1),
    thinkMs: z
      .int()
      .min(0)
      .default(20)
      .describe('maximum pause between two operations of a client, in ms'),
  }),
  layers: replicatedKvLayers,
  checks: [kvIsLinearizable],
  atLeast: { operations: 250, 'under faults': 120, appends: 40 },
  probes: [{ name: 'a put answered ErrMaybe', within: oneRunIn(2) }],
  sizes: ['servers'],
  plan: (_stream, { clients, unreliable, thinkMs }) => ({
    profile: unreliable ? 'lab-unreliable' : 'lab-reliable',
    endsAtStall: true,
    clients: Array.from({ length: clients }, (_, i) => ({
      id: `c${i}`,
      settings: {},
      intents: [{ op: 'append-or-get', thinkMs }],
    })),
  }),
  setup: (t) => addKvServers(t, t.params),
  async run(t, replicas) {
    const stage = { isOver: false };
    const appended: Appended = new Map();
    for (const client of t.clients) {
      const intents = t.intentsOf(client, intent);
      appended.set(client.id, 0);
      t.addClient(client.id, async (env) => {
        const clerk = addRecordedClerk(t, env, replicas.ids);
        for (const { thinkMs } of intents) {
          while (!stage.isOver) {
            await appendOrGet(t, env, clerk, appended);
            await env.sleep(env.random.below(thinkMs + 1));
          }
        }
      });
    }
    const done = t.clientsDone();
    await throughTroubles(t, replicas, t.params, () => {});
    stage.isOver = true;
    await done;
    const answers = await readBack(t, [KEY], (env) => addRecordedClerk(t, env, replicas.ids));
    judgeAppends(t, appended, answers.get(KEY)!.value);
  },
});

/** For each client ID, the number of appends that the client has completed. */
type Appended = Map<string, number>;
type Judge = Pick<Tester<unknown, ReplicatedKvLayers>, 'expect' | 'count'>;

async function appendOrGet(t: Judge, env: Env, clerk: KvClerk, appended: Appended): Promise<void> {
  const { id, random } = env;
  const count = appended.get(id)!;
  if (random.chance(1, 2)) {
    await append(t, clerk, tokenOf(id, count));
    appended.set(id, count + 1);
    return;
  }
  const { value } = await clerk.get(KEY);
  const isThere = count === 0 || value.includes(tokenOf(id, count - 1));
  t.expect("a get returns a value that contains the client's own last append", isThere, () => ({
    kind: `${id} appended ${tokenOf(id, count - 1)}, and does not read it`,
    subject: { node: id, value: tokenOf(id, count - 1) },
    message: `${id} appended ${tokenOf(id, count - 1)}, but its next get did not return it`,
  }));
}

/**
 * Appends `token` to the key's value, and retries until the append has taken effect. If a get finds
 * the token although no put returned OK, checks that one of the puts returned ErrMaybe.
 */
async function append(t: Judge, clerk: KvClerk, token: string): Promise<void> {
  let isMaybe = false;
  for (;;) {
    const { value, version } = await clerk.get(KEY);
    if (value.includes(token)) {
      t.expect('a rejected put has no effect', isMaybe, () => ({
        kind: `every put of ${token} answered ErrVersion, and it is there`,
        subject: { value: token },
        message:
          `every put that appended ${token} returned ErrVersion, but the value contains that ` +
          'append',
      }));
      return;
    }
    const outcome = await clerk.put(KEY, value + token, version);
    if (outcome === 'OK') return;
    isMaybe ||= outcome === 'ErrMaybe';
  }
}

function judgeAppends(t: Judge, appended: Appended, value: string): void {
  const tokens = value.match(/\([^)]*\)/g) ?? [];
  for (const [client, count] of appended) {
    t.count('appends', count);
    const expected = Array.from({ length: count }, (_, n) => tokenOf(client, n));
    const own = tokens.filter((token) => token.startsWith(`(${client}.`));
    t.expect(
      'every append appears exactly once, and in order',
      own.join() === expected.join(),
      () => {
        const wrong = own.findIndex((token, n) => token !== expected[n]);
        const n = wrong < 0 ? own.length : wrong;
        return {
          kind: `${client} appended ${count}; number ${n + 1} in the end is ${own[n] ?? 'missing'}`,
          subject: { node: client, value: [own[n] ?? [], expected[n] ?? []].flat() },
          message:
            `${client} made ${count} appends, but its append number ${n + 1} in the final value ` +
            `is ${own[n] ?? 'missing'}; expected ${expected[n] ?? 'no further append'}`,
        };
      },
    );
  }
}

function tokenOf(client: string, n: number): string {
  return `(${client}.${n})`;
}
