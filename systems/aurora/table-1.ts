/** Counts the network I/Os per transaction under the load of Table 1 of the paper (§3.2). */
import { z } from 'zod';
import { defineScenario, type Figure, type Scenario } from '../../framework/authoring/index.ts';
import type { AuroraWriter } from './contract.ts';
import { auroraLayers, peersOf, volumeOf } from './reference.ts';

/** Table 1 has 27,378,000 transactions in 30 minutes. */
const TRANSACTIONS_PER_MS = 27_378_000 / (30 * 60_000);
/** The data set has 100 GB (§3.2), and a protection group holds 10 GB (§2.2). */
const GROUPS = 10;
/** A transaction of SysBench's write-only workload has two updates, a delete and an insert. */
const ROWS_PER_TRANSACTION = 4;
/** The LSN allocation limit of §4.2.1. */
const LAL = 10_000_000;
const WARM_UP_MS = 20;
const MEASURED_MS = 60;

/** The state that the writer's node shares with the scenario. */
interface Load {
  isRecovered: boolean;
  commits: number;
}

export const writeOnly: Scenario = defineScenario({
  name: 'aurora/write-only',
  allow: ['idle-fault'],
  description: 'counts the requests to storage per transaction, under the load of Table 1',
  layers: auroraLayers,
  params: z.object({
    roundTripMs: z
      .int()
      .min(1)
      .max(10)
      .default(1)
      .describe('time until a storage node has acknowledged a batch, in ms'),
    maxRequests: z
      .int()
      .min(1)
      .default(6)
      .describe('number of requests per transaction above which the run fails'),
  }),
  plan: (_, { roundTripMs }) => ({
    profile: 'steady',
    // The profile's own round trip takes 1 ms.
    faults: [
      { id: 'slow', kind: 'delay', atMs: 0, to: 'w0', extraMs: [roundTripMs - 1, roundTripMs - 1] },
    ],
  }),
  setup(t): Load {
    const volume = { ...volumeOf(GROUPS), lal: LAL };
    const load = { isRecovered: false, commits: 0 };
    t.addNodes(
      volume.groups.flat(),
      (env) => {
        const config = { ...volume, peers: peersOf(env.id, volume), isNew: true, report() {} };
        t.layers(env).makeStorageNode(env, config);
      },
      { isSynchronous: true },
    );
    t.addNode('w0', (env) => {
      let started = 0;
      const startTransaction = (): void => {
        env.setTimer(1 / TRANSACTIONS_PER_MS, startTransaction);
        if (!load.isRecovered) return;
        const steps = Array.from({ length: ROWS_PER_TRANSACTION }, () => {
          return { key: `k${env.random.below(1_000_000)}`, add: 1 };
        });
        writer.transact({ client: `c${started++}`, number: 1, steps }, () => load.commits++);
      };
      const writer: AuroraWriter = t.layers(env).makeAuroraWriter(env, {
        ...volume,
        epoch: 1,
        isBatching: true,
        isLeaseHeld: () => true,
        isDeposed: () => false,
        report: ({ type }) => (load.isRecovered ||= type === 'durable'),
      });
      startTransaction();
    });
    return load;
  },
  async run(t, load) {
    const stores = (): number => t.world.network.counters.byType.get('store') ?? 0;
    const { roundTripMs, maxRequests } = t.params;
    // Recovery takes three round trips.
    await t.sleep(3 * roundTripMs + WARM_UP_MS);
    const before = { stores: stores(), commits: load.commits };
    await t.sleep(MEASURED_MS);
    const commits = load.commits - before.commits;
    const requests = stores() - before.stores;
    t.expectInTime('commits succeed when all storage nodes are up', commits > 0, () => {
      return `no transaction committed in ${MEASURED_MS} ms`;
    });
    t.count('I/Os per transaction', Math.round((100 * requests) / commits) / 100);
    const isBatched = requests <= maxRequests * commits;
    t.expectWithin('transactions share their requests to storage', isBatched, () => ({
      subject: { request: 'store' },
      kind: 'transactions are not batched',
      message: `${commits} transactions took ${requests} requests, over ${maxRequests} each`,
    }));
  },
});

export const table1: Figure = {
  name: 'table-1',
  title: 'Network I/Os of the database per transaction',
  takeaway:
    'Aurora sends its log records in batches, so the longer a batch collects records, the fewer ' +
    'network I/Os a transaction costs.',
  source:
    'one request per round trip to each of the 60 segments, at the rate of transactions in ' +
    'Table 1 of Verbitski et al., SIGMOD 2017. The round trips are not from the paper',
  kind: 'formula',
  brokenBy: 'AU17',
  scenario: writeOnly.name,
  measure: 'I/Os per transaction',
  axes: { x: 'round trip to storage (ms)', y: 'I/Os per transaction' },
  vary: 'roundTripMs',
  runs: 1,
  curves: [
    {
      name: 'Aurora',
      // Measure a writer that does not batch too, instead of failing its run.
      set: { maxRequests: 6 * GROUPS },
      tolerance: 0.05,
      points: [1, 2, 3, 4, 5, 6].map((ms) => [ms, (6 * GROUPS) / (ms * TRANSACTIONS_PER_MS)]),
    },
  ],
};
