import {
  type AimedFaults,
  drawSwarm,
  type FaultAction,
  type Kinds,
  type SwarmOptions,
  type Window,
} from '../../../sim/index.ts';
import type { Phases } from './phases.ts';
import type { ClientPlan, Decisions } from './plan.ts';
import type { DrawStream } from './scenario.ts';

/**
 * The network, disk, clock and hardware profiles that a run may use, by name. Each run picks one
 * profile from each list at random. `profiles` lists the network profiles.
 */
export interface Worlds {
  readonly profiles: readonly string[];
  /** Disk profiles. Default: `perfect`. */
  readonly disks?: readonly string[] | undefined;
  /** Clock profiles. Default: `perfect`. */
  readonly clocks?: readonly string[] | undefined;
  /** Hardware profiles. Default: `ideal`, in which work takes no time. */
  readonly hardware?: readonly string[] | undefined;
}

/**
 * Picks a run's network, disk, clock and hardware profiles, and the order of simultaneous events
 * (FIFO or random). Each choice uses its own random stream.
 */
export function drawWorld(
  stream: DrawStream,
  { profiles, disks = ['perfect'], clocks = ['perfect'], hardware = ['ideal'] }: Worlds,
): Pick<Decisions, 'profile' | 'drawnFromProfiles' | 'disk' | 'clocks' | 'hardware' | 'ties'> {
  return {
    profile: stream('network').pick(profiles),
    drawnFromProfiles: profiles,
    disk: stream('disk').pick(disks),
    clocks: stream('clocks').pick(clocks),
    hardware: stream('hardware').pick(hardware),
    ties: stream('ties').pick(['fifo', 'random'] as const),
  };
}

/**
 * Describes the faults that {@link drawChaos} may inject into a cluster. Each kind of fault is
 * enabled in half of the runs.
 */
export interface Chaos extends Omit<SwarmOptions, keyof Window | 'clients' | 'kinds'> {
  /** Non-server nodes that suffer network faults, pauses and clock faults. Default: none. */
  readonly clients?: readonly string[] | undefined;
  /** The kinds of fault to inject. Default: {@link replicatedKinds}. */
  readonly kinds?: Kinds | undefined;
}

/** Fault kinds for servers that never crash, with the maximum number of each kind per run. */
export const lastingKinds: Kinds = {
  pause: 3,
  slow: 1,
  halves: 2,
  minority: 2,
  isolate: 2,
  ring: 1,
  bridge: 1,
  flapping: 1,
  'one-way': 3,
  clog: 3,
  'swizzle-clog': 1,
  loss: 2,
  duplicate: 2,
  delay: 3,
  reorder: 2,
  corrupt: 1,
  capacity: 1,
  bandwidth: 1,
  clock: 3,
};

/** Fault kinds for replicated servers: {@link lastingKinds} plus crashes and restarts. */
export const replicatedKinds: Kinds = {
  crash: 6,
  'crash-all': 1,
  'rolling-restart': 1,
  'crash-point': 4,
  ...lastingKinds,
};

/** Returns the time window in which faults may start. */
export function chaosWindow({ warmUpMs, chaosMs }: Pick<Phases, 'warmUpMs' | 'chaosMs'>): Window {
  return { fromMs: warmUpMs, untilMs: warmUpMs + chaosMs };
}

/**
 * Returns a fault target that picks one of the named roles, such as `leader`, for each fault.
 * {@link Scenario.selectors} maps each role name to nodes.
 */
export function roles(...names: readonly string[]): AimedFaults['node'] {
  return { oneOf: names.map((select) => ({ select })) };
}

/** Options of {@link planChaos}. */
export interface ChaosPlan extends Worlds, Omit<Chaos, 'clients'> {
  readonly clients: readonly ClientPlan[];
  /**
   * Nodes that are neither servers nor clients, but suffer the same faults as the clients. Default:
   * none.
   */
  readonly others?: readonly string[] | undefined;
  /** Faults to inject in addition to the random ones. Default: none. */
  readonly faults?: readonly FaultAction[] | undefined;
}

/**
 * Draws the plan of a chaos run: its profiles, its event order and its faults.
 *
 * @example
 * plan: (stream, params) =>
 *   planChaos(stream, params, {
 *     profiles: ['lan', 'vopr'],
 *     disks: ['lossy', 'torn'],
 *     clients: drawTextClients(stream, params),
 *     servers: ['s0', 's1', 's2'],
 *     aimed: [
 *       {
 *         name: 'head',
 *         node: { select: 'head' },
 *         kinds: ['crash', 'pause', 'off'],
 *         counts: [0, 3, 8],
 *         lastingMs: [20, 1500],
 *       },
 *     ],
 *   })
 */
export function planChaos(
  stream: DrawStream,
  phases: Parameters<typeof drawChaos>[1],
  { profiles, disks, clocks, hardware, clients, others = [], faults = [], ...chaos }: ChaosPlan,
): Partial<Decisions> {
  const disturbed = [...others, ...clients.map(({ id }) => id)];
  const drawn = drawChaos(stream, phases, { ...chaos, clients: disturbed });
  const world = drawWorld(stream, { profiles, disks, clocks, hardware });
  return { ...world, clients, faults: [...drawn, ...faults] };
}

/**
 * Draws the faults of a run: faults of a random subset of the kinds, plus the faults that target a
 * role such as the leader. Unless `safetyOnly` is set, the faults stay within `budget`, which
 * limits them to what the system can tolerate.
 */
export function drawChaos(
  stream: DrawStream,
  phases: Pick<Phases, 'warmUpMs' | 'chaosMs'> & Partial<Phases>,
  { clients = [], kinds = replicatedKinds, always = [], budget, ...chaos }: Chaos,
): FaultAction[] {
  return drawSwarm(stream, {
    ...chaos,
    ...chaosWindow(phases),
    clients,
    kinds,
    always,
    budget: phases.safetyOnly === true ? undefined : budget,
  });
}
