import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  fleet,
  runsReference,
  type Scenario,
} from '../../harness/index.ts';
import type { Env } from '../../sim/index.ts';
import { processor } from '../parts/busy.ts';
import { ZooKeeper } from './client.ts';
import type { ClientConnection, ZooKeeperConfig, ZooKeeperServer } from './contract.ts';
import { zooKeeperLayers } from './reference.ts';
import { Replica } from './replica.ts';
import { Tree } from './tree.ts';

/**
 * Operations per second with only reads or only writes, from Table 1. A read costs CPU time on its
 * server, and a write on every server. The simulation runs `SLOWER` times slower, which keeps the
 * ratios.
 */
const RATES: Readonly<Record<number, { readonly reads: number; readonly writes: number }>> = {
  3: { reads: 870, writes: 210 },
  5: { reads: 1650, writes: 180 },
  7: { reads: 2570, writes: 140 },
  9: { reads: 2960, writes: 120 },
  13: { reads: 4600, writes: 80 },
};
const SLOWER = 100;
/** The number of outstanding requests per client. */
const WINDOW = 10;
const CLIENTS_PER_SERVER = 2;
/** A session timeout that never expires, because nothing fails. */
const FOREVER_MS = 10_000_000;

/** The time allowed for the first leader election. */
const ELECTION_MS = 2000;

/** Wraps a server so that one CPU handles each applied entry and each reply to a read in turn. */
function withCpuCosts(
  env: Env,
  server: ZooKeeperServer,
  costMs: { readonly read: number; readonly entry: number },
): ZooKeeperServer {
  const work = processor(env);
  const wrappers = new Map<ClientConnection, ClientConnection>();
  const wrap = (connection: ClientConnection): ClientConnection => {
    const send: ClientConnection['send'] = (message) => {
      if ('data' in message) work(costMs.read, () => connection.send(message));
      else connection.send(message);
    };
    if (!wrappers.has(connection)) {
      wrappers.set(
        connection,
        Object.create(connection, { send: { value: send } }) as ClientConnection,
      );
    }
    return wrappers.get(connection)!;
  };
  return {
    onRequest: (connection, request) => server.onRequest(wrap(connection), request),
    onClosed: (connection) => server.onClosed(wrap(connection)),
    onApplied: (...args) => work(costMs.entry, () => server.onApplied(...args)),
    onRestored: () => server.onRestored(),
    checkConnections: () => server.checkConnections(),
  };
}

/** Measures the throughput of a saturated ensemble. */
export const throughput: Scenario = defineScenario({
  name: 'zookeeper/throughput',
  description: 'measures the operations per second of a saturated ensemble, as in Figure 5',
  once: true,
  layers: zooKeeperLayers,
  params: z.object({
    servers: z.literal([3, 5, 7, 9, 13]).default(3).describe('number of servers: 3, 5, 7, 9 or 13'),
    reads: z.int().min(0).max(100).default(50).describe('percentage of reads'),
    seconds: z.int().min(1).max(1000).default(10).describe('how long requests are counted'),
  }),
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    const { servers, reads } = t.params;
    const ids = fleet('s', servers);
    const rates = RATES[servers]!;
    const costMs = { read: (1000 * servers) / rates.reads, entry: 1000 / rates.writes };
    const completed = { count: 0 };
    t.addNodes(
      ids,
      (env) => {
        const { makeZooKeeperServer, rules } = t.layers(env);
        const createServer = (config: ZooKeeperConfig): ZooKeeperServer =>
          withCpuCosts(env, makeZooKeeperServer(env, config, rules), costMs);
        const settings = { servers: ids, sessionMs: FOREVER_MS, report: () => {} };
        void new Replica(env, { ...settings, tree: new Tree(rules), createServer });
      },
      { isSynchronous: runsReference(t, zooKeeperLayers) },
    );
    t.addNodes(fleet('c', CLIENTS_PER_SERVER * servers), async (env) => {
      await env.sleep(ELECTION_MS);
      const zk = new ZooKeeper(env, [ids[Number(env.id.slice(1)) % servers]!], FOREVER_MS);
      let deck: boolean[] = [];
      const next = (): void => {
        // Draw from a shuffled deck with an exact share of reads per 100 requests. This gives a
        // stable mean with fewer requests.
        if (deck.length === 0) {
          deck = env.random.shuffle(Array.from({ length: 100 }, (_, i) => i < reads));
        }
        const result = deck.pop()
          ? zk.request({ op: 'getData', path: '/' })
          : zk.request({ op: 'setData', path: '/', data: '', version: -1 });
        void result.then(() => {
          completed.count++;
          next();
        });
      };
      for (let i = 0; i < WINDOW; i++) next();
    });
    return completed;
  },
  async run(t, completed) {
    // Wait until the queues are full.
    await t.sleep(ELECTION_MS + 5000);
    const before = completed.count;
    await t.sleep(1000 * t.params.seconds);
    t.count('operations/s', (SLOWER * (completed.count - before)) / t.params.seconds);
  },
});

/**
 * Figure 5 of the paper. The CPU costs are fitted to both ends of each curve, so only the points in
 * between test the model.
 */
export const figure5: Figure = {
  name: '5',
  title: 'Throughput of a saturated ensemble, by the share of reads',
  source: 'Hunt and others, USENIX ATC 2010, Figure 5 (digitised); costs from its Table 1',
  kind: 'calibrated',
  calibratedOn: 'the throughput with only reads and with only writes, from Table 1',
  brokenBy: 'ZK7',
  scenario: throughput.name,
  measure: 'operations/s',
  axes: { x: '% reads', y: 'operations/s' },
  vary: 'reads',
  runs: 1,
  curves: Object.entries({
    3: [21_055, 21_651, 27_361, 33_441, 38_256, 56_559, 70_091, 76_582, 82_572],
    5: [17_797, 18_508, 23_463, 28_922, 33_922, 58_419],
    7: [14_609, 15_205, 19_358, 24_083, 28_602, 51_514],
    9: [11_996, 12_522, 15_870, 19_954, 23_828, 44_793, 86_882],
    13: [8048, 8369, 10_895, 13_233, 16_191, 30_504, 60_322],
  }).map(([servers, rates]) => ({
    name: `${servers} servers`,
    set: { servers: Number(servers) },
    tolerance: 0.17,
    points: rates.map((rate, i) => [[1, 5, 25, 40, 50, 75, 90, 95, 99][i]!, rate] as const),
  })),
};
