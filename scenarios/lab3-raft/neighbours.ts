/** The neighbours of a test in lab 3, which submit commands as the chaos scenario's clients do. */
import {
  asNeighbours,
  NEIGHBOUR_PREFIX,
  orLostLeaders,
  PHASES,
  RECIPE_MS,
  type ClusterRecipe,
  type ClusterSize,
} from '../driven/neighbours.ts';
import type { Recovery } from '../driven/recovery.ts';
import { drawRaftChaos, type ChaosParams } from './chaos/chaos-plan.ts';
import { agreeOnAll, pump, runClient, stallText } from './chaos/chaos.ts';
import { Waiter } from './chaos/waiter.ts';
import type { Cluster } from './cluster.ts';

const NEIGHBOURS = 3;

/** The longest pause between the commands that are offered to every server, in ms. */
const PUMP_MS = 40;

export const raftRecipe: ClusterRecipe<ClusterSize & Pick<ChaosParams, 'servers' | 'storage'>> = {
  choices: {
    neighbours: [NEIGHBOURS],
    recoverAtMs: [RECIPE_MS],
    servers: [3, 3, 4, 5],
    snapshotEvery: [0, 5, 20],
    applyMs: [0, 3],
    storage: ['persister', 'disk'],
  },
  draw(stream, { servers, storage, neighbours = 0 }) {
    const work = { clients: Math.max(neighbours, NEIGHBOURS), operations: 30, thinkMs: 150 };
    const chaos = drawRaftChaos(stream, { ...PHASES, ...work, servers, storage });
    return asNeighbours(orLostLeaders(stream, chaos, { isClerk: () => false }));
  },
};

/** Submits the commands of the plan's neighbours until `untilMs`. */
export function runNeighbours(raft: Cluster, untilMs: number = RECIPE_MS): Promise<unknown> {
  const waiter = new Waiter(raft, false);
  const load = { warmUpMs: 0, chaosMs: untilMs, convergeMs: 0, prefix: NEIGHBOUR_PREFIX };
  return Promise.all([
    ...raft.t.plan.clients.map((client) => runClient(waiter, client, load)),
    pump(waiter, { ...load, pumpMs: PUMP_MS }),
  ]);
}

/** Returns the check that all servers apply a final command. */
export function raftRecovery(raft: Cluster): Recovery {
  return {
    check: 'all servers apply the same log after the faults have ended',
    wait(progress) {
      Object.defineProperty(progress, 'lacks', { get: () => stallText(raft) });
      return agreeOnAll(new Waiter(raft, false));
    },
  };
}
