import type { FaultAction, FaultBudget, Random } from '../../sim/index.ts';
import { drawChaos, drawWorld } from '../../harness/define/chaos.ts';
import type { Phases } from '../../harness/define/phases.ts';
import type { Decisions, Intent } from '../../harness/define/plan.ts';
import type { DrawStream } from '../../harness/define/scenario.ts';
import { drawClients, drawPatience } from '../../harness/workload/clients.ts';
import { SERVER } from './cluster.ts';

export interface ChaosParams extends Phases {
  readonly clients: number;
}

/**
 * The kinds of faults, with the maximum number of each. Messages are never duplicated, as in the
 * labs' network. With duplicates, a clerk could not tell whether ErrVersion was caused by a copy of
 * its own put.
 */
const KINDS = {
  crash: 4,
  'crash-point': 2,
  pause: 2,
  slow: 1,
  halves: 2,
  isolate: 2,
  flapping: 1,
  'one-way': 1,
  clog: 2,
  'swizzle-clog': 1,
  loss: 1,
  delay: 3,
  reorder: 1,
  corrupt: 1,
  capacity: 1,
  bandwidth: 1,
  clock: 2,
} as const;

const { crash: _, 'crash-point': __, ...withoutCrashes } = KINDS;

/** The server may be down for a while, but its disk must survive. */
export const BUDGET: FaultBudget = { nodes: [SERVER], most: 1 };

/**
 * Draws a chaos plan. The network, the faults and each client use separate random streams.
 * @param intents draws one client's operations from that client's stream
 */
export function drawKvChaos(
  stream: DrawStream,
  params: ChaosParams,
  intents: (random: Random) => Intent[],
  kinds: Readonly<Record<string, number>> = KINDS,
): Partial<Decisions> {
  const clients = drawClients(stream, params.clients, intents, { settings: drawPatience(stream) });
  const faults = drawChaos(stream, params, {
    servers: [SERVER],
    clients: clients.map(({ id }) => id),
    kinds,
    always: 'crash' in kinds ? ['crash'] : [],
    budget: BUDGET,
  });
  return { ...drawKvWorld(stream), faults, clients };
}

/**
 * Like {@link drawKvChaos}, but without crashes, because the course lets the server keep its data
 * in memory.
 */
export function drawWithoutCrashes(
  stream: DrawStream,
  params: ChaosParams,
  intents: (random: Random) => Intent[],
): Partial<Decisions> {
  return drawKvChaos(stream, params, intents, withoutCrashes);
}

/**
 * The number of server crashes, and the maximum number of steps that the server runs before each.
 */
const LIVES = 12;
const MAX_STEPS = 60;

/** Draws a plan whose only faults are crash points, one after each start of the server. */
export function drawCrashPoints(
  stream: DrawStream,
  params: ChaosParams,
  intents: (random: Random) => Intent[],
): Partial<Decisions> {
  const random = stream('crash points');
  const faults = Array.from({ length: LIVES }, (_, i): FaultAction => {
    const call = random.between(1, MAX_STEPS);
    const when = random.pick(['before', 'after'] as const);
    const downMs = random.between(1, 40);
    const at = { atMs: 0, node: SERVER, life: i + 1, call, when, downMs };
    return { id: `life${i + 1}`, kind: 'crash-point', ...at };
  });
  return { ...drawKvChaos(stream, params, intents), faults };
}

function drawKvWorld(stream: DrawStream): Partial<Decisions> {
  const world = drawWorld(stream, {
    profiles: ['lab-unreliable', 'lan'],
    disks: ['lossy', 'torn', 'reordered'],
  });
  return {
    ...world,
    // Use a perfect disk with the labs' network profiles, as the course does. With `lan`, a crash
    // loses unsynced writes.
    disk: world.profile === 'lan' ? world.disk : 'perfect',
    // Drawn from the network's stream, so that existing seeds produce the same plans.
    ties: stream('network').pick(['fifo', 'random'] as const),
  };
}
