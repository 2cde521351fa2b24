import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  fleet,
  runsReference,
  type Scenario,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { processor } from '../parts/busy.ts';
import { announcingRaftRules } from '../parts/service.ts';
import { isInterrupted, ZooKeeper } from './client.ts';
import type { ClientConnection, ZooKeeperConfig, ZooKeeperServer } from './contract.ts';
import { zooKeeperLayers } from './reference.ts';
import { Replica } from './replica.ts';
import { Tree } from './tree.ts';

/**
 * The ensemble's operations per second with only reads and with only writes, by number of servers.
 * The values are those of the paper's Table 1 divided by `SLOWER`, which makes the simulation
 * cheaper. They determine the CPU time of a read (on one server) and of a write (on every server).
 */
const RATES: Readonly<Record<number, { readonly reads: number; readonly writes: number }>> = {
  3: { reads: 870, writes: 210 },
  5: { reads: 1650, writes: 180 },
  7: { reads: 2570, writes: 140 },
  9: { reads: 2960, writes: 120 },
  13: { reads: 4600, writes: 80 },
};
export const SLOWER = 100;
/** The number of outstanding requests per client. */
const WINDOW = 10;
const CLIENTS_PER_SERVER = 2;
/**
 * A session timeout that is longer than any run, so that no session expires during a measurement.
 */
const FOREVER_MS = 10_000_000;

/** The time allowed for the first leader election. */
export const ELECTION_MS = 2000;

/**
 * Wraps a server so that applying a log entry and replying to a read each take CPU time. The server
 * has a single CPU, so this work queues up.
 */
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

interface Load {
  readonly servers: number;
  /** The percentage of reads. */
  readonly reads: number;
  readonly sessionMs: number;
  /** True if a client may use any server. Otherwise the clients are spread evenly, and stay. */
  readonly clientsMove: boolean;
}

/** Adds servers with CPU costs, and clients that keep them busy from {@link ELECTION_MS} on. */
export function addSaturatedEnsemble(
  t: Tester<unknown, typeof zooKeeperLayers>,
  { servers, reads, sessionMs, clientsMove }: Load,
): { readonly completed: { count: number }; readonly replicas: ReadonlyMap<string, Replica> } {
  const ids = fleet('s', servers);
  const rates = RATES[servers]!;
  const costMs = { read: (1000 * servers) / rates.reads, entry: 1000 / rates.writes };
  const completed = { count: 0 };
  const replicas = new Map<string, Replica>();
  t.addNodes(
    ids,
    (env) => {
      const { makeZooKeeperServer, rules } = t.layers(env);
      const createServer = (config: ZooKeeperConfig): ZooKeeperServer =>
        withCpuCosts(env, makeZooKeeperServer(env, config, rules), costMs);
      const settings = {
        servers: ids,
        sessionMs,
        raftRules: announcingRaftRules,
        report: () => {},
      };
      replicas.set(env.id, new Replica(env, { ...settings, tree: new Tree(rules), createServer }));
    },
    { isSynchronous: runsReference(t, zooKeeperLayers) },
  );
  t.addNodes(fleet('c', CLIENTS_PER_SERVER * servers), async (env) => {
    await env.sleep(ELECTION_MS);
    const own = ids[Number(env.id.slice(1)) % servers]!;
    const zk = new ZooKeeper(env, clientsMove ? ids : [own], sessionMs);
    let deck: boolean[] = [];
    const next = (): void => {
      // Pick each operation from a shuffled list of 100 that has exactly `reads` reads. The
      // measured throughput then converges faster than with independent random choices.
      if (deck.length === 0) {
        deck = env.random.shuffle(Array.from({ length: 100 }, (_, i) => i < reads));
      }
      const result = deck.pop()
        ? zk.request({ op: 'getData', path: '/' })
        : zk.request({ op: 'setData', path: '/', data: '', version: -1 });
      void result.then((reply) => {
        if (isInterrupted(reply)) zk.replaceExpiredSession();
        else completed.count++;
        next();
      });
    };
    for (let i = 0; i < WINDOW; i++) next();
  });
  return { completed, replicas };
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
    seconds: z
      .int()
      .min(1)
      .max(1000)
      .default(10)
      .describe('duration of the measurement, in seconds'),
  }),
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    return addSaturatedEnsemble(t, { ...t.params, sessionMs: FOREVER_MS, clientsMove: false })
      .completed;
  },
  async run(t, completed) {
    // Warm up until a leader has been elected and the servers' request queues are full.
    await t.sleep(ELECTION_MS + 5000);
    const before = completed.count;
    await t.sleep(1000 * t.params.seconds);
    t.count('operations/s', (SLOWER * (completed.count - before)) / t.params.seconds);
  },
});

/**
 * Figure 5 of the paper. The CPU costs are calibrated to the throughput at 0% and at 100% reads, so
 * the points for mixed workloads are predictions.
 */
export const figure5: Figure = {
  name: '5',
  title: 'Throughput of a saturated ensemble, by the share of reads',
  takeaway:
    'More servers make reads faster, because any server can serve one, but they make writes ' +
    'slower, because every server takes part.',
  source: 'Hunt et al., USENIX ATC 2010, Figure 5 (digitised), with CPU costs from Table 1',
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
