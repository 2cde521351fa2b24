import { z } from 'zod';
import {
  addClosedLoop,
  defineScenario,
  type Figure,
  type FigureCurve,
  type Scenario,
  settableMs,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { ChardonnayClient } from './client.ts';
import { layoutOf, replicasOf, startReplica, startStore } from './cluster.ts';
import { ChardonnayObserver } from './observer.ts';
import { chardonnayLayers } from './reference.ts';
import { serveEpochs } from './services.ts';
import { MAX_OPERATIONS } from '../../framework/definitions/define/experiment-support.ts';

const MESSAGE_MS = 1;
const CLIENTS = 5;
/**
 * The number of initial transactions that are not measured, because the ranges have no leases yet.
 */
const WARM_UP = 20;

/**
 * Measures throughput under contention. Every transaction updates the same hot key, and also reads
 * another key from disk.
 */
export const hotKey: Scenario = defineScenario({
  name: 'chardonnay/hot-key',
  description:
    'measures the throughput of transactions that all update one key and read another from disk',
  once: true,
  layers: chardonnayLayers,
  params: z.object({
    diskMs: settableMs(0, 10, 'time to read a key that is not cached'),
    messageUs: z
      .int()
      .min(1)
      .max(10_000)
      .default(1000 * MESSAGE_MS)
      .describe('delay of every message, in µs; a few µs stand for fast RPCs'),
    isRunDry: z
      .boolean()
      .default(true)
      .describe("load each transaction's keys into the cache with a dry run before locking them"),
    transactions: z
      .int()
      .min(10)
      .max(MAX_OPERATIONS)
      .default(200)
      .describe('number of transactions to measure'),
    ranges: z.int().min(2).max(2).default(2).describe('number of ranges; one has the hot key'),
    replicas: z.int().min(1).max(1).default(1).describe('number of replicas per range'),
    epochMs: settableMs(1, 10, 'length of an epoch'),
    leaseEpochs: z.int().min(20).max(1000).default(50).describe('length of a lease, in epochs'),
    giveUpMs: settableMs(1000, 1000, 'time after which a range assumes that a client has failed'),
  }),
  plan: (_, { messageUs }) => ({
    profile: 'steady',
    network: { latencyUs: [messageUs, messageUs] },
  }),
  setup(t) {
    const { params } = t;
    const layout = layoutOf(params);
    const observer = new ChardonnayObserver(layout);
    const contextOf = (env: Env) => ({ layers: t.layers(env), observer, report: () => {} });
    t.addNodes(layout.epochs, (env) => serveEpochs(env, layout.epochs, params.epochMs));
    t.addNodes(layout.stores, (env) => startStore(env, { observer }));
    t.addNodes(replicasOf(params), (env) => startReplica(env, contextOf(env)));
    let coldKey = 1;
    return addClosedLoop(t, CLIENTS, (env) => {
      const { makeChardonnayClient, rules } = t.layers(env);
      const client = makeChardonnayClient(env, layout, rules);
      if (!(client instanceof ChardonnayClient)) {
        t.refuse(
          'chardonnay/hot-key works only with the reference client, because it must be able to ' +
            'skip the dry run',
        );
        return () => {};
      }
      return (done) => {
        const steps = [{ key: 'k0', add: 1 }, { key: `k${coldKey}` }];
        coldKey += 2;
        if (params.isRunDry) client.transact(steps, done);
        else client.execute(steps, done);
      };
    });
  },
  async run(t, measure) {
    t.count('transactions/s', await measure(WARM_UP, t.params.transactions));
  },
});

/**
 * The time for which a transaction locks the hot key, excluding disk reads (h in the figure). It is
 * ten message delays: one for the lock grant, one for the commit decision, and two each to lock the
 * other key, read the epoch, prepare, and record the decision in the transaction store.
 */
const LOCKED_MS = 10 * MESSAGE_MS;

function curve(name: string, isRunDry: boolean, lockedMs: (diskMs: number) => number): FigureCurve {
  const points = [0, 5, 10, 20].map((diskMs) => [diskMs, 1000 / lockedMs(diskMs)] as const);
  return { name, set: { isRunDry }, tolerance: 0.01, points };
}

export const runTwice: Figure = {
  name: 'run-twice',
  title: 'Throughput on one hot key, by disk read time D',
  takeaway:
    "A dry run loads a transaction's data before it takes its locks, so a slow disk no longer " +
    'limits the throughput of a hot key.',
  source:
    'derived from the protocol of Eldeeb et al., OSDI 2023, which has no such figure; h is the ' +
    'time for which a transaction locks the hot key, excluding disk reads',
  kind: 'formula',
  brokenBy: 'CD1',
  scenario: hotKey.name,
  measure: 'transactions/s',
  axes: { x: 'ms per disk read', y: 'transactions/s' },
  vary: 'diskMs',
  runs: 1,
  curves: [
    curve('without a dry run: 1/(h + D)', false, (diskMs) => LOCKED_MS + diskMs),
    curve('with a dry run: 1/h', true, () => LOCKED_MS),
  ],
};
