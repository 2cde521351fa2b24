import type { FaultAction, FaultBudget, Random } from '../../sim/index.ts';
import { markDrawn } from '../../sim/faults/draw/drawn.ts';
import { drawChaos, drawWorld } from '../../framework/definitions/define/chaos.ts';
import type { Phases } from '../../framework/definitions/define/phases.ts';
import type { Decisions, Intent } from '../../framework/definitions/define/plan.ts';
import type { DrawStream } from '../../framework/definitions/define/scenario.ts';
import { drawClients, drawPatience } from '../../framework/definitions/define/clients.ts';
import { SERVER } from './cluster.ts';

export interface ChaosParams extends Phases {
  readonly clients: number;
}

/**
 * The kinds of faults, with the maximum number of each per run. Duplication is left out, because
 * the labs' network never duplicates messages. With duplicates, a clerk could not tell whether a
 * copy of its own put caused an ErrVersion.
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

/** Limits the faults on the only server: it may crash, but its disk is never damaged or wiped. */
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
 * The number of server crashes, and the maximum number of `Env` calls, such as disk writes and
 * replies, that the server makes between a start and the next crash.
 */
const LIVES = 12;
const MAX_STEPS = 60;

/**
 * Draws a plan whose only faults are server crashes. After each start, the server crashes just
 * before or after a randomly chosen `Env` call.
 */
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
  return { ...drawKvChaos(stream, params, intents), faults: markDrawn(faults) };
}

function drawKvWorld(stream: DrawStream): Partial<Decisions> {
  const world = drawWorld(stream, {
    profiles: ['lab-unreliable', 'lan'],
    disks: ['lossy', 'torn', 'reordered'],
  });
  return {
    ...world,
    // With the labs' network profile, use a disk that never loses a write, as the course does. With
    // the `lan` profile, a crash loses unsynced writes.
    disk: world.profile === 'lan' ? world.disk : 'perfect',
    // The order of simultaneous events. It is drawn from the `network` stream, because a different
    // stream would change the plans of existing seeds.
    ties: stream('network').pick(['fifo', 'random'] as const),
  };
}
