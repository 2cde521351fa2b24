import { z } from 'zod';
import {
  addClosedLoop,
  defineScenario,
  type Figure,
  fleet,
  runsReference,
  type Scenario,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { busy } from '../parts/busy.ts';
import { firstMember, GroupClient, type Request } from '../parts/group-client.ts';
import { GroupWatch } from '../parts/roles.ts';
import { chainLayers, weakLayers } from './reference.ts';
import { MAX_OPERATIONS } from '../../framework/definitions/define/experiment-support.ts';

/** The number of clients, as in §5.1. Each client has one request in progress at a time. */
const CLIENTS = 25;
/** The CPU time per message type in ms, as in §5.1. Each server has one CPU. */
const COST_MS = { query: 5, update: 50, forward: 20 };
/** The number of initial requests that are not measured, because the queues are still filling. */
const WARM_UP = 300;

/**
 * Runs a server of the primary/backup protocol (§4). The primary replies to a query at once, and to
 * an update when all backups have acknowledged it.
 */
function primaryBackup(env: Env, [, ...backups]: readonly string[]): void {
  /** For each client, the number of backups that have not yet acknowledged its current update. */
  const missing = new Map<string, number>();
  const reply = ({ number }: Request, client: string): void =>
    env.send(client, 'reply', { number, value: '' });
  env.receive({
    query: reply,
    update(request: Request, client) {
      missing.set(client, backups.length);
      for (const backup of backups) env.send(backup, 'forward', { request, client });
    },
    forward: (update: object, primary) => env.send(primary, 'done', update),
    done({ request, client }: { request: Request; client: string }) {
      missing.set(client, missing.get(client)! - 1);
      if (missing.get(client) === 0) reply(request, client);
    },
  });
}

/** Measures the throughput of chain replication, primary/backup, or the weakly consistent chain. */
export const throughput: Scenario = defineScenario({
  name: 'chain/throughput',
  description:
    'measures the throughput of 25 clients that send requests back to back, as in Figure 4',
  once: true,
  layers: chainLayers,
  params: z.object({
    protocol: z
      .enum(['chain', 'pb', 'weak'])
      .default('chain')
      .describe(
        'chain (chain replication), pb (primary/backup) or weak (any server answers queries)',
      ),
    servers: z.int().min(2).max(20).default(3).describe('number of servers (t in the paper)'),
    updates: z
      .int()
      .min(0)
      .max(100)
      .default(10)
      .describe('percentage of requests that are updates'),
    requests: z
      .int()
      .min(100)
      .max(MAX_OPERATIONS)
      .default(3000)
      .describe('number of requests to measure'),
  }),
  plan: () => ({ profile: 'steady', network: { latencyUs: [1000, 1000] } }),
  setup(t) {
    const { protocol, updates } = t.params;
    const servers = fleet('s', t.params.servers);
    // Nothing fails in this scenario, so make leases and retransmission timers effectively
    // infinite.
    const group = { masters: ['m'], leaseMs: 1_000_000, repeatMs: 1_000_000 };
    const layers = { ...t.declaredLayers(), ...(protocol === 'weak' && weakLayers) };
    const { makeChainServer, rules, queried } = layers;
    const chain = new GroupWatch(t.world, group, servers);
    const serve = (env: Env): void => {
      const server = busy(env, COST_MS);
      if (protocol === 'pb') primaryBackup(server, servers);
      else chain.join(server, (member) => makeChainServer(member, { report: () => {} }, rules));
    };
    t.addNodes(servers, serve, { isSynchronous: runsReference(t, chainLayers) });
    const asked = protocol === 'pb' ? firstMember : queried;
    return addClosedLoop(t, CLIENTS, (env) => {
      const client = new GroupClient(env, group);
      // Each client spaces its updates evenly among its queries. Random choices would need more
      // requests to give a stable mean.
      let turn = env.random.below(100);
      return (answered) => {
        turn = (turn + updates) % 100;
        if (turn < updates) client.ask(firstMember, 'update', 'k', '', answered);
        else client.ask(asked, 'query', 'k', undefined, answered);
      };
    });
  },
  async run(t, measure) {
    t.count('requests/s', await measure(WARM_UP, t.params.requests));
  },
});

/**
 * The percentages of updates on the x-axis of the paper's Figure 4. In the throughput arrays below,
 * 0 marks a point that is illegible in the paper.
 */
const UPDATES = [0, 3, 6, 9, 12, 15, 18, 21, 24, 27, 30, 33, 36, 39, 42, 45, 48, 50];
/**
 * Requests per second in the paper's Figure 4. The throughput of chain replication and of
 * primary/backup does not depend on the number of servers.
 */
const CHAIN = [200, 183, 169, 157, 147, 133, 111, 95, 84, 73, 66, 0, 56, 51, 48, 45, 42, 40];
const PRIMARY_BACKUP = [200, 157, 129, 111, 96, 85, 76, 69, 63, 58, 54, 51, 47, 44, 42, 40, 37, 36];
const WEAK: Readonly<Record<number, readonly number[]>> = {
  2: [392, 255, 187, 148, 121, 104, 90, 81, 72, 65, 0, 55, 52, 48, 45, 42, 40, 38],
  3: [573, 319, 220, 165, 134, 112, 96, 85, 75, 68, 61, 57, 52, 49, 46, 42, 40, 39],
  10: [0, 501, 289, 199, 155, 125, 106, 91, 81, 72, 66, 60, 54, 51, 47, 44, 41, 40],
};

export const figure4: Figure = {
  name: '4',
  title: 'Throughput of chain replication, primary/backup and weak queries',
  takeaway:
    'A chain is at least as fast as primary/backup because its head and its tail share the ' +
    'work, and weak queries win only while updates are rare.',
  source: 'van Renesse and Schneider, OSDI 2004, Figure 4 (digitised)',
  kind: 'predicted',
  brokenBy: 'CR7',
  scenario: throughput.name,
  measure: 'requests/s',
  axes: { x: '% updates', y: 'requests/s' },
  panels: [2, 3, 10].map((t) => ({
    title: `${t} replicas`,
    curves: ['chain', 'pb', 'weak'].map((name) => `${name}, t = ${t}`),
  })),
  vary: 'updates',
  runs: 3,
  curves: [2, 3, 10].flatMap((servers) => {
    const rates = { chain: CHAIN, pb: PRIMARY_BACKUP, weak: WEAK[servers]! };
    return Object.entries(rates).map(([protocol, ys]) => ({
      name: `${protocol}, t = ${servers}`,
      set: { protocol, servers },
      tolerance: protocol === 'weak' ? 0.07 : 0.04,
      points: UPDATES.map((x, i) => [x, ys[i]!] as const).filter(([, y]) => y > 0),
    }));
  }),
};
