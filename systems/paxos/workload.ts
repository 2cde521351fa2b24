/**
 * A workload in which clients propose values directly to Paxos. All clients must learn the same
 * value for each instance.
 */
import { z } from 'zod';
import {
  addTextClient,
  type ClientLoad,
  drawClients,
  fleet,
  type Intent,
  linearizable,
  type Tester,
  workFields,
  type Workload,
  remainingIntents,
  withSameValue,
} from '../../framework/authoring/index.ts';
import { ILLEGAL, type Model } from '../../porcupine-ts/index.ts';
import type { Env } from '../../sim/index.ts';
import { withReplacements } from '../../framework/authoring/workload/awkward-inputs.ts';
import { connectToStore, proposeValue } from './clients.ts';
import type { PaxosLayers } from './reference.ts';
import type { PaxosObserver } from './invariants.ts';
import { sum } from '../../framework/common/sum.ts';

/**
 * The sequential model of consensus. The first proposal for an instance wins, and every proposal
 * returns the winner's value.
 */
const consensusModel: Model<string, { seq: number; value: string }, string> = {
  name: 'consensus',
  partitionKey: ({ seq }) => String(seq),
  init: () => '',
  step(chosen, { value }, result) {
    const next = chosen === '' ? value : chosen;
    return result === undefined || result === next ? next : ILLEGAL;
  },
  describeOperation: ({ seq, value }, result) => `propose(${seq}, ${value}) -> ${result ?? '?'}`,
};

/**
 * Returns a client operation that proposes a value for instance `seq`, and then sleeps for
 * `thinkMs`.
 */
export function propose(seq: number, thinkMs: number = 0): Intent {
  return { op: 'propose', seq, thinkMs };
}

const proposeIntent = z.strictObject({
  op: z.literal('propose'),
  seq: z.int().min(0),
  server: z.string().optional(),
  value: z.string().optional(),
  thinkMs: z.number().min(0).max(3_600_000),
});

/** Proposes a value, at `server` if one is given, and returns the chosen value. */
export type Proposer = (seq: number, value: string, server?: string) => Promise<unknown>;

/** Creates a client that proposes at random servers. */
export function connectProposer(env: Env, servers: readonly string[]): Proposer {
  return (seq, value, server) =>
    proposeValue(env, server === undefined ? servers : [server], seq, value);
}

/** Every client proposes its own value for every instance, at about the same time. */
export const proposalWorkload: Workload<ClientLoad, Proposer> = {
  params: workFields,
  checks: [linearizable(consensusModel)],
  drawClients(stream, { clients, operations, thinkMs }) {
    const pauses = stream('pauses');
    const intents = Array.from({ length: operations }, (_, seq) =>
      propose(seq, pauses.between(0, thinkMs)),
    );
    return drawClients(stream, clients, () => intents);
  },
  repeat: withSameValue('propose'),
  addClient(t, client, connect) {
    const intents = t.intentsOf(client, proposeIntent);
    t.addClient(client.id, async (env) => {
      const proposer = connect(env);
      for (const [i, intent] of remainingIntents(intents)) {
        const { seq, server, value = `${env.id}.${i}`, thinkMs } = intent;
        const label = `propose ${value}${seq === 0 ? '' : ` in instance ${seq}`}`;
        const work = (): Promise<unknown> => proposer(seq, value, server);
        // The model rejects null, whereas it allows a missing result.
        await t.record(env, { seq, value }, work, (chosen) => chosen ?? null, label);
        await env.sleep(thinkMs);
      }
    });
  },
  // This workload needs no final consistency check, because `readAtEveryServer` already reads the
  // state from each server at the end of a run.
  audit: async () => {},
  minimumActivity: ({ clients, operations }) => ({ operations: clients * operations }),
};

const CATCH_UP_CHECK = 'every server learns what was chosen';

/**
 * Asserts that every server catches up, by reading the whole state from each one. The servers get
 * more time for as long as their backlog of commands shrinks.
 */
export async function readAtEveryServer(
  t: Tester<ClientLoad & { servers: number; waitMs: number }, PaxosLayers>,
  { executed }: PaxosObserver,
  prefix: string = 'reader',
): Promise<void> {
  const { servers, keys, operations, waitMs } = t.params;
  const gets = withReplacements(t, fleet('k', keys)).map((key) => ({ op: 'get', key, thinkMs: 0 }));
  const proposals = Array.from({ length: operations }, (_, seq) => propose(seq));
  for (const server of fleet('s', servers)) {
    const reader = { id: `${prefix} of ${server}`, settings: {} };
    if (t.declaredLayers().service === 'store') {
      addTextClient(t, { ...reader, intents: gets }, (env) => connectToStore(env, [server]));
    } else {
      const connect = (env: Env): Proposer => connectProposer(env, [server]);
      proposalWorkload.addClient(t, { ...reader, intents: proposals }, connect);
    }
  }
  // A proposer may have just started its longest backoff.
  const periodMs = Math.max(2000, 100 * waitMs);
  // The readers' own commands do not count, so the backlog cannot shrink forever.
  const chosen = Math.max(0, ...executed.values());
  const backlog = (): number =>
    sum(fleet('s', servers), (id) => Math.max(0, chosen - (executed.get(id) ?? 0)));
  const done = t.clientsDone();
  let ms = periodMs;
  let before = Infinity;
  for (; 0 < backlog() && backlog() < before; ms += periodMs) {
    before = backlog();
    if (await t.inTime(periodMs, done)) return t.expectInTime(CATCH_UP_CHECK, true);
  }
  await t.expectDone(CATCH_UP_CHECK, periodMs, done, () => ({
    message: `a server has not caught up ${ms} ms after the clients finished`,
    kind: `a server still misses something, ${periodMs} ms after the others`,
  }));
}
