import { z } from 'zod';
import { makeRaft } from '../../../raft/index.ts';
import type { Env } from '../../../sim/index.ts';
import { NO_ANSWER } from '../../../framework/definitions/define/history.ts';
import {
  finishAfterHealing,
  phaseFields,
  settableMs,
} from '../../../framework/definitions/define/phases.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { ClientPlan } from '../../../framework/definitions/define/plan.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import { linearizable } from '../../../framework/definitions/judge/linearizable.ts';
import { Watch } from '../invariants/watch.ts';
import { accountModel, paymentText, type Payment } from './account.ts';
import { bankServer, type BankLayers, type PayReply } from './server.ts';
import { snapshotEveryField } from '../load-fields.ts';

const layers: BankLayers = { makeRaft };

const intent = z.strictObject({
  op: z.literal('pay'),
  amount: z.int(),
  /** The server that the client tries first. Default: the one that it tried last. */
  server: z.string().optional(),
  /** If false, the client gives up after its first attempt. */
  retries: z.boolean().default(true),
  /** The earliest time at which the client sends the payment, in ms. */
  atMs: z.number().min(0).max(3_600_000).default(0),
});

/** The time that a client waits for a reply, and its pause before it tries another server. */
const REPLY_TIMEOUT_MS = 500;
const RETRY_PAUSE_MS = 50;

/**
 * The scenario of the Raft lessons. Unlike in lab 3, clients reach the servers over the network,
 * and the commands have a meaning.
 */
export const bank: Scenario = defineScenario({
  name: 'raft/bank',
  lab: 3,
  description: 'a bank account on Raft with no faults, for lessons and for your own faults',
  params: z.object({
    servers: z.int().min(1).max(9).default(5).describe('number of servers'),
    operations: z.int().min(0).max(1000).default(6).describe('number of payments'),
    timeoutMs: z
      .int()
      .min(10)
      .max(60_000)
      .optional()
      .describe('shortest election timeout in ms; the longest is twice as long (default: 400)'),
    snapshotEvery: snapshotEveryField(0),
    emptySnapshots: z.boolean().default(false).describe('leave the account out of snapshots'),
    serials: z.boolean().default(true).describe('detect repeated payments by serial numbers'),
    ...phaseFields,
    warmUpMs: settableMs(0, 0, 'time before the first fault'),
    chaosMs: settableMs(1, 8000, 'duration of the fault phase'),
  }),
  layers,
  referenceOnlyReason: 'the scenario sets the election timeout of the reference implementation',
  checks: [linearizable(accountModel)],
  atLeast: { leaders: 1, operations: 6 },
  sizes: ['servers'],
  // Messages take about 10 ms, so that a user has time to act while one is in flight.
  world: { profile: 'steady', network: { latencyUs: [9000, 11_000] } },
  clients(stream, { operations }) {
    const random = stream('payments');
    const intents = Array.from({ length: operations }, (_, i) => {
      const amount = i === 0 ? 50 : random.pick([50, 40, 30, 20, -10, -20]);
      return { op: 'pay', amount, atMs: 1000 * (i + 1) };
    });
    return [{ id: 'c0', settings: {}, intents }];
  },
  setup(t) {
    // The servers are named as in the figures of the Raft paper.
    const ids = Array.from({ length: t.params.servers }, (_, i) => `S${i + 1}`);
    // Check only the properties of Figure 3, so that a lesson shows the consequence of a bug and
    // does not stop at its first symptom.
    const watch = new Watch(t, ids, 'figure 3');
    t.addNodes(ids, (env) => bankServer(t, env, ids, watch), { isSynchronous: true });
    for (const client of t.clients) addCustomer(t, client, ids);
  },
  run: finishAfterHealing,
});

function addCustomer(
  t: Tester<unknown, unknown>,
  client: ClientPlan,
  ids: readonly string[],
): void {
  const intents = t.intentsOf(client, intent);
  for (const { server } of intents) {
    if (server !== undefined && !ids.includes(server)) t.refuse(`there is no server ${server}`);
  }
  t.addClient(client.id, async (env) => {
    const target = { ids, server: ids[0]! };
    for (const [i, action] of intents.entries()) {
      await env.sleep(Math.max(0, action.atMs - env.monotonic()));
      target.server = action.server ?? target.server;
      const { amount, retries } = action;
      const payment = { amount, client: env.id, serial: i + 1 };
      const work = (): ReturnType<typeof pay> => pay(env, target, payment, retries);
      await t.record(env, { op: 'pay', amount }, work, undefined, paymentText(payment));
    }
  });
}

/** Sends a payment to `target.server`, which is updated until it names the leader. */
async function pay(
  env: Env,
  target: { readonly ids: readonly string[]; server: string },
  payment: Payment,
  retries: boolean,
): Promise<PayReply | typeof NO_ANSWER> {
  const { ids } = target;
  for (;;) {
    const peer = env.peer(target.server);
    const options = { timeoutMs: REPLY_TIMEOUT_MS };
    const reply = (await peer.call('Pay', payment, options)) as PayReply | undefined;
    if (reply !== undefined && 'balance' in reply) return reply;
    if (!retries) return NO_ANSWER;
    if (reply?.leader === undefined) await env.sleep(RETRY_PAUSE_MS);
    target.server = reply?.leader ?? ids[(ids.indexOf(target.server) + 1) % ids.length]!;
  }
}
