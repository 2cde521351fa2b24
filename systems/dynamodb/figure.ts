import { z } from 'zod';
import {
  accounts,
  defineScenario,
  type Figure,
  type FigureCurve,
  FIRST_BALANCE,
  fleet,
  recordedTransact,
  runsReference,
  type Scenario,
  settableMs,
} from '../../framework/authoring/index.ts';
import type { CallHandler, Env } from '../../sim/index.ts';
import { MODES, partitionLimit, serveTokens } from './admission.ts';
import { TableClient } from './client.ts';
import { GAC, TableObserver, tableOf } from './cluster.ts';
import { CAPACITY_CHECK, capacityCheck } from './invariants.ts';
import { tableLayers } from './reference.ts';

const SYNCHRONOUS = { isSynchronous: true };
const ignoreEvent = (): void => {};

// --- the cost of a transaction ------------------------------------------------------------------

/** Wraps `env` so that `onRequest` is called for each RPC that the node serves. */
function observingRequests(env: Env, onRequest: () => void): Env {
  const serve: Env['serve'] = (handlers) => {
    const observed = Object.entries(handlers).map(([method, handle]): [string, CallHandler] => [
      method,
      (request, from) => {
        onRequest();
        return handle(request, from);
      },
    ]);
    env.serve(Object.fromEntries(observed));
  };
  return Object.create(env, { serve: { value: serve } }) as Env;
}

/**
 * A scenario that counts how many sequential steps a transaction takes. A step is a request to a
 * replicated service (the ledger or a partition). Parallel requests count as one step.
 */
export const steps: Scenario = defineScenario({
  name: 'dynamodb/steps',
  allow: ['unchecked-history'],
  description:
    'counts the sequential requests to the ledger and partitions that one transaction needs',
  once: true,
  layers: tableLayers,
  params: z.object({
    partitions: z.int().min(1).max(10).default(10).describe('number of partitions'),
    coordinators: z.int().min(1).max(1).default(1).describe('number of coordinators'),
    replicas: z.int().min(1).max(1).default(1).describe('replicas of each partition'),
    items: z
      .int()
      .min(1)
      .max(10)
      .default(2)
      .describe('number of items that the client reads or writes'),
    writes: z.boolean().default(true).describe('write the items instead of reading them'),
  }),
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    const table = tableOf(t.params);
    const observer = new TableObserver(t, table);
    const instants = new Set<number>();
    const observed = (env: Env): Env => observingRequests(env, () => instants.add(t.now()));
    const startCoordinator = (env: Env): void => {
      const { makeDynamoCoordinator, coordinator } = t.layers(env);
      makeDynamoCoordinator(env, { table, report: ignoreEvent }, coordinator);
    };
    const startPartition = (env: Env): void =>
      observer.startPartition(observed(env), t.layers(env), ignoreEvent);
    const isSynchronous = runsReference(t, tableLayers);
    t.addNodes(table.coordinators, startCoordinator, { isSynchronous });
    t.addNodes(
      table.ledger,
      (env) => observer.startLedger(observed(env), ignoreEvent),
      SYNCHRONOUS,
    );
    t.addNodes(table.partitions.flat(), startPartition, { isSynchronous });
    return { instants, observer };
  },
  async run(t, { instants, observer }) {
    // Start between two of the coordinator's scans for stalled transactions.
    await t.sleep(500);
    instants.clear();
    const { items, writes } = t.params;
    const all = accounts(items).map((key) => (writes ? { key, add: 1 } : { key }));
    t.addClient('c', async (env) => {
      const transact = observer.transactWith(
        env,
        new TableClient(env, observer.table, FIRST_BALANCE),
      );
      await recordedTransact(t, env, transact)({ op: 'write', steps: all });
    });
    await t.clientsDone();
    // Exclude the `complete` request that reaches the ledger at the current instant, because the
    // client gets its reply without waiting for that request.
    t.count('steps', [...instants].filter((at) => at < t.now()).length);
  },
});

function stepsCurve(
  name: string,
  items: readonly number[],
  writes: boolean,
  expected: number,
): FigureCurve {
  return { name, set: { writes }, tolerance: 0, points: items.map((count) => [count, expected]) };
}

export const stepsInARow: Figure = {
  name: 'steps',
  title: 'Consecutive replicated steps until a client gets its reply',
  takeaway:
    'A transaction takes more steps than a single get or put, but their number does not grow ' +
    'with the number of items.',
  source: 'the protocols of Idziorek and others, USENIX ATC 2023, §3.3 and §3.4',
  kind: 'formula',
  brokenBy: 'DD3',
  scenario: steps.name,
  measure: 'steps',
  axes: { x: 'items', y: 'steps' },
  vary: 'items',
  runs: 1,
  curves: [
    stepsCurve('a write transaction', [2, 3, 5, 10], true, 4),
    stepsCurve('a put', [1], true, 1),
    stepsCurve('a read transaction', [2, 3, 5, 10], false, 2),
    stepsCurve('a get', [1], false, 1),
  ],
};

// --- a hot partition ----------------------------------------------------------------------------

const ROUTERS = 4;
/** The warm-up before the measurement, which lets the initially full token buckets drain. */
const WARM_UP_MS = 5000;

const perSecond = z.int().min(1).max(100_000).default(1000);

/**
 * A scenario in which request routers send gets at a constant rate, without retries. A fixed
 * percentage of the gets goes to one hot partition.
 */
export const hotPartition: Scenario = defineScenario({
  name: 'dynamodb/hot-partition',
  description: 'measures the share of gets that a table admits if one partition is hot',
  once: true,
  layers: tableLayers,
  params: z.object({
    mode: z.enum(MODES).default('global').describe("how partitions share the table's capacity"),
    table: perSecond.describe("the table's capacity, in requests per second"),
    partitions: z.int().min(2).max(100).default(10).describe('number of partitions'),
    machine: perSecond.describe(
      'maximum requests per second that the machine of one partition serves',
    ),
    load: z.int().min(1).max(10_000).default(800).describe('offered requests per second'),
    hot: z
      .int()
      .min(0)
      .max(100)
      .default(50)
      .describe('percentage of requests that go to the hot partition'),
    measureMs: settableMs(1000, 20_000, 'length of the measurement'),
    checksCapacity: z
      .boolean()
      .default(true)
      .describe(
        'fail the run if the table admits more requests than its capacity (ignored in burst mode)',
      ),
  }),
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    const { mode, table: capacity, partitions, load, hot, checksCapacity } = t.params;
    const machines = fleet('m', partitions);
    const table = {
      ...tableOf({ partitions, coordinators: 0, replicas: 1 }),
      partitions: machines.map((machine) => [machine]),
    };
    const observer = new TableObserver(t, table);
    const startPartition = (env: Env): void =>
      observer.startPartition(env, t.layers(env), ignoreEvent, partitionLimit(env, t.params));
    t.addNodes(machines, startPartition, { isSynchronous: runsReference(t, tableLayers) });
    t.addNode(GAC, (env) => serveTokens(env, capacity), SYNCHRONOUS);

    const counts = { served: 0, throttled: 0 };
    const check = checksCapacity && mode !== 'burst' ? capacityCheck(capacity, ROUTERS) : undefined;
    const onServed = (): void => {
      counts.served++;
      const problem = check?.(t.now());
      t.expect(CAPACITY_CHECK, problem === undefined, () => problem!);
    };
    const nextKey = skewedKeys(partitions, hot);
    const startRouter = (env: Env): void => {
      const tokens = mode === 'global' ? t.layers(env).makeRouterTokens(env, GAC) : undefined;
      const client = new TableClient(env, table, FIRST_BALANCE, { tokens });
      const send = (): void => {
        client.attempt(env.id, [{ key: nextKey() }], onServed, () => counts.throttled++);
        env.setTimer((1000 * ROUTERS) / load, send);
      };
      send();
    };
    t.addNodes(fleet('r', ROUTERS), startRouter, SYNCHRONOUS);
    return counts;
  },
  async run(t, counts) {
    await t.sleep(WARM_UP_MS);
    Object.assign(counts, { served: 0, throttled: 0 });
    await t.sleep(t.params.measureMs);
    t.count('% admitted', (100 * counts.served) / (counts.served + counts.throttled));
  },
});

/**
 * Returns a generator of keys. `hot` percent of the keys belong to partition 0, and the rest are
 * spread evenly over the other partitions.
 */
function skewedKeys(partitions: number, hot: number): () => string {
  let all = 0;
  let cold = 0;
  return () => {
    const isHot = Math.floor((++all * hot) / 100) > Math.floor(((all - 1) * hot) / 100);
    return isHot ? 'k0' : `k${1 + (cold++ % (partitions - 1))}`;
  };
}

const HOT_SHARES = [10, 25, 50, 90];

export const admission: Figure = {
  name: 'admission',
  title: 'Requests admitted if one of ten partitions is hot (table capacity: 1,000 requests/s)',
  takeaway:
    'Equal shares per partition reject the requests for a hot key although the table has ' +
    'capacity left, and global admission control does not.',
  source: 'derived from Elhemali and others, USENIX ATC 2022, §4; the paper has no such figure',
  kind: 'formula',
  brokenBy: 'DD7',
  scenario: hotPartition.name,
  measure: '% admitted',
  axes: { x: '% for one partition', y: '% admitted' },
  vary: 'hot',
  runs: 1,
  curves: [
    {
      name: 'global admission control, load 2,000',
      // Disable the capacity check, so that a bug appears as a deviation from the curve instead of
      // ending the run.
      set: { mode: 'global', load: 2000, measureMs: 5000, checksCapacity: false },
      tolerance: 0.01,
      points: HOT_SHARES.map((hot) => [hot, 50]),
    },
    {
      name: 'global admission control, load 800',
      set: { mode: 'global' },
      tolerance: 0,
      points: HOT_SHARES.map((hot) => [hot, 100]),
    },
    {
      name: 'equal shares, load 800',
      set: { mode: 'static' },
      tolerance: 0.01,
      // Of 800 requests per second, the hot partition receives `hot` percent, or 8 * hot. It admits
      // at most its equal share of the capacity, which is 100 per second.
      points: HOT_SHARES.map((hot) => [hot, 100 - Math.max(0, 8 * hot - 100) / 8]),
    },
  ],
};
