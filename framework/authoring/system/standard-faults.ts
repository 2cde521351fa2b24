/**
 * The fault schedules of the standard scenarios. Each targets a kind of bug that independent random
 * faults rarely trigger, because it needs two faults in a certain order or of a certain length. The
 * schedules know only a system's roles and timeouts, so they work for any implementation.
 */
import type { AimedFaults, FaultAction, Random } from '../../../sim/index.ts';
import { markDrawn } from '../../../sim/faults/draw/drawn.ts';

/**
 * The crashes that a role tolerates.
 * - `any`: any number of its nodes may crash at once, because their state is on disk.
 * - `one-at-a-time`: its state is in memory, so the system needs `recoveryMs` between two crashes.
 * - `never`: the protocol assumes that these nodes do not crash.
 */
export type CrashTolerance = 'any' | 'one-at-a-time' | 'never';

/** A role with the nodes that it has in one run. */
export interface RoleNodes {
  readonly nodes: readonly string[];
  readonly crashes: CrashTolerance;
  readonly crashPoints: readonly string[];
}

/** The facts about a system from which the faults are drawn. */
export interface FaultTargets {
  readonly roles: readonly RoleNodes[];
  readonly clients: readonly string[];
  readonly timeoutsMs: readonly number[];
  readonly recoveryMs: number;
  /** The earliest time for a fault. */
  readonly fromMs: number;
  /** The time over which {@link lateDuplicates} spreads its restarts, in ms. Default: 800. */
  readonly restartSpanMs?: number;
}

/** Draws the faults of one run. */
export type DrawFaults = (random: Random, targets: FaultTargets) => FaultAction[];

/** A series of faults starts within this many ms of `fromMs`, while all clients are active. */
const START_WINDOW_MS = 400;
/** The number of consecutive fault episodes in one run. */
const EPISODES = 3;
/** A quick restart takes at most this many ms, so that no other node notices the crash. */
const QUICK_RESTART_MS = 20;

/** Delays the start of each server, so that periodic timers start at random phases. */
export const randomPhases: DrawFaults = (random, targets) => {
  const maxMs = Math.ceil(Math.min(...targets.timeoutsMs) / 2);
  return serversOf(targets).map((node) => {
    const untilMs = random.between(1, maxMs);
    return { id: `phase ${node}`, kind: 'pause', node, atMs: 0, untilMs };
  });
};

/**
 * Crashes nodes between two steps of the protocol. Half of the crashes happen at a named crash
 * point. The others happen at a numbered `env` call, which also works for code that names no
 * points.
 */
export const crashesAtPoints: DrawFaults = (random, targets) => {
  const roles = crashableRoles(targets);
  const fragile = roles.filter(({ crashes }) => crashes === 'one-at-a-time');
  const durable = roles.filter(({ crashes }) => crashes === 'any');
  const chosen = [
    ...(fragile.length === 0 ? [] : [random.pick(fragile)]),
    ...durable.flatMap((role) => Array.from({ length: 2 * EPISODES }, () => role)),
  ];
  return chosen.map(({ nodes, crashPoints }, i): FaultAction => {
    const downMs = random.between(1, random.pick([QUICK_RESTART_MS, 2 * longestMs(targets)]));
    const crash = { id: `crash${i}`, kind: 'crash-point', downMs } as const;
    if (crashPoints.length > 0 && random.chance(1, 2)) {
      const place = { point: random.pick(crashPoints), nth: random.between(1, 5) };
      return { ...crash, ...place, node: nodes, atMs: drawStart(random, targets) };
    }
    const when = random.pick(['before', 'after'] as const);
    return { ...crash, node: random.pick(nodes), atMs: 0, call: random.between(1, 200), when };
  });
};

/**
 * Cuts some nodes of one role off from all others, together with the first client, for longer than
 * any timeout. A deposed leader that still replies then returns stale data.
 */
export const isolatedRoles: DrawFaults = (random, targets) =>
  inEpisodes(random, targets, (id, atMs) => {
    const { nodes } = random.pick(targets.roles);
    const count = random.pick([1, 1, random.between(1, nodes.length)]);
    const inside = [...random.shuffle(nodes).slice(0, count), ...targets.clients.slice(0, 1)];
    const outside = allNodesOf(targets).filter((node) => !inside.includes(node));
    if (outside.length === 0) return [];
    const untilMs = atMs + random.between(2 * longestMs(targets), 4 * longestMs(targets));
    return [{ id, kind: 'partition', groups: [inside, outside], atMs, untilMs }];
  });

/** Duplicates messages and restarts servers quickly, so that copies reach the next incarnation. */
export const lateDuplicates: DrawFaults = (random, targets) => {
  const roles = crashableRoles(targets);
  const spanMs = targets.restartSpanMs ?? 2 * START_WINDOW_MS;
  const crashes = roles.flatMap(({ nodes, crashes: tolerance }, i) => {
    const isFirstFragile = i === roles.findIndex((role) => role.crashes === 'one-at-a-time');
    const count = tolerance === 'any' ? 4 * nodes.length : Number(isFirstFragile);
    return Array.from({ length: count }, (_, n): FaultAction => {
      const atMs = targets.fromMs + random.below(spanMs);
      const untilMs = atMs + random.between(1, QUICK_RESTART_MS);
      return { id: `restart${i}.${n}`, kind: 'crash', node: random.pick(nodes), atMs, untilMs };
    });
  });
  const latestMs = random.pick([3 * QUICK_RESTART_MS, longestMs(targets)]);
  const untilMs = targets.fromMs + spanMs + QUICK_RESTART_MS;
  const copies = { ppm: random.pick([300_000, 1_000_000]), laterMs: [1, latestMs] } as const;
  return markDrawn([{ id: 'copies', kind: 'duplicate', ...copies, atMs: 0, untilMs }, ...crashes]);
};

/** Like {@link lateDuplicates}, but a copy arrives while its original may still be in progress. */
export const earlyDuplicates: DrawFaults = (random, targets) =>
  lateDuplicates(random, targets).map((fault) =>
    fault.kind === 'duplicate' ? { ...fault, ppm: 700_000, laterMs: [1, 5] } : fault,
  );

/** Holds the messages of a link for just under or just over a timeout, and then delivers them. */
export const linksHeldNearTimeouts: DrawFaults = (random, targets) =>
  inEpisodes(random, targets, (id, atMs) => {
    const timeoutMs = random.pick(targets.timeoutsMs);
    const marginMs = random.between(1, Math.ceil(timeoutMs / 4));
    const untilMs = atMs + Math.max(1, timeoutMs + random.pick([-marginMs, marginMs]));
    const node = random.pick(serversOf(targets));
    const others = allNodesOf(targets).filter((other) => other !== node);
    const peers = random.pick([others, [random.pick(others)]]);
    const link = random.pick([
      { from: node, to: peers },
      { from: peers, to: node },
      { between: [node, peers] as const },
    ]);
    return [{ id, kind: 'clog', ...link, atMs, untilMs }];
  });

/**
 * Delays the messages to a server, and cuts it off from the other servers just after they arrive.
 * The server is left with information that is older than it appears, such as a late lease grant.
 */
export const delaysThenCuts: DrawFaults = (random, targets) =>
  inEpisodes(random, targets, (id, atMs) => {
    const [node, ...others] = random.shuffle(serversOf(targets));
    const timeoutMs = random.pick(targets.timeoutsMs);
    const extraMs = random.between(Math.ceil(timeoutMs / 4), timeoutMs);
    const cutMs = atMs + extraMs + random.between(1, timeoutMs);
    const untilMs = cutMs + random.between(longestMs(targets), 3 * longestMs(targets));
    const peers = others.length === 0 ? targets.clients : others;
    const delay = { from: peers, to: node!, extraMs: [extraMs, extraMs] } as const;
    // The server's outgoing links are cut `extraMs` before its incoming links, so that the delayed
    // messages to the server are the last ones that get through.
    return [
      { id: `${id} delay`, kind: 'delay', ...delay, atMs, untilMs: cutMs },
      { id: `${id} mute`, kind: 'cut', from: node!, to: peers, atMs: cutMs - extraMs, untilMs },
      { id: `${id} deaf`, kind: 'cut', from: peers, to: node!, atMs: cutMs, untilMs },
    ];
  });

/**
 * Restarts every server in turn while the first client is away. When the client returns, all that
 * it knew about leaders, epochs and sessions is out of date.
 */
export const serversReplaced: DrawFaults = (random, targets) => {
  const awayMs = drawStart(random, targets);
  let atMs = awayMs + random.between(1, QUICK_RESTART_MS);
  const crashes = crashableRoles(targets).flatMap(({ nodes, crashes: tolerance }) =>
    random.shuffle(nodes).map((node): FaultAction => {
      const downMs = random.between(1, 2 * longestMs(targets));
      const crash = { id: `replace ${node}`, node, atMs, untilMs: atMs + downMs };
      atMs += downMs + (tolerance === 'any' ? random.between(1, downMs) : targets.recoveryMs);
      return { ...crash, kind: 'crash' };
    }),
  );
  const away = { id: 'away', atMs: awayMs, untilMs: atMs };
  const client = targets.clients[0]!;
  // Make the client absent in one of three ways. `pause` preserves the client's outdated state.
  // `clog` holds its requests, and later delivers them to restarted servers that do not know the
  // client. `cut` drops its messages.
  const absence = random.pick<FaultAction>([
    { ...away, kind: 'pause', node: client },
    { ...away, kind: 'clog', from: client },
    { ...away, kind: 'cut', between: [client, serversOf(targets)] },
  ]);
  return [absence, ...crashes];
};

/**
 * Restarts clients in the middle of their operations. Messages are slow and duplicated, so that the
 * requests and replies of an earlier incarnation arrive after those of the next one.
 */
export const clientRestarts: DrawFaults = (random, targets) =>
  inEpisodes(random, targets, (id, atMs) => {
    const node = random.pick(targets.clients);
    const crashMs = atMs + random.between(1, 3 * QUICK_RESTART_MS);
    const downMs = random.between(1, random.pick([QUICK_RESTART_MS, 2 * longestMs(targets)]));
    const extraMs = [1, 2 * QUICK_RESTART_MS] as const;
    const before = { between: [node] as const, atMs, untilMs: crashMs };
    return [
      { id: `${id} delay`, kind: 'delay', extraMs, ...before },
      { id: `${id} copies`, kind: 'duplicate', ppm: 500_000, laterMs: extraMs, ...before },
      { id: `${id} crash`, kind: 'crash', node, atMs: crashMs, untilMs: crashMs + downMs },
    ];
  });

/**
 * Returns the crashes that the system tolerates: several for nodes that keep their state on disk,
 * and at most one in total for nodes that keep it in memory.
 */
export function toleratedCrashes(roles: readonly RoleNodes[]): AimedFaults[] {
  const nodesWith = (tolerance: string): string[] =>
    roles.filter(({ crashes }) => crashes === tolerance).flatMap(({ nodes }) => nodes);
  return [
    { name: 'durable', node: { oneOf: nodesWith('any') }, counts: [0, 2, 4, 6] },
    { name: 'in-memory', node: { oneOf: nodesWith('one-at-a-time') }, counts: [0, 1, 1] },
  ].filter(({ node }) => node.oneOf.length > 0);
}

/** Draws a constant delay of messages that is between 1.1 and 2 times a timeout. */
export function slowerThan(
  random: Random,
  timeoutMs: number,
): { readonly kind: 'delay'; readonly extraMs: readonly [number, number] } {
  const ms = random.between(Math.ceil(1.1 * timeoutMs), 2 * timeoutMs);
  return { kind: 'delay', extraMs: [ms, ms] };
}

/** Draws {@link EPISODES} groups of faults. Each group starts soon after the previous one ends. */
function inEpisodes(
  random: Random,
  targets: FaultTargets,
  drawEpisode: (id: string, atMs: number) => FaultAction[],
): FaultAction[] {
  let atMs = drawStart(random, targets);
  return Array.from({ length: EPISODES }, (_, i) => {
    const faults = drawEpisode(`episode${i}`, atMs);
    atMs = Math.max(atMs, lastFaultEndMs(faults)) + random.between(1, longestMs(targets));
    return faults;
  }).flat();
}

/** Returns the time by which all of the faults have started, and those with an end have ended. */
export function lastFaultEndMs(faults: readonly FaultAction[]): number {
  return Math.max(0, ...faults.map(({ atMs, untilMs = atMs }) => untilMs));
}

function drawStart(random: Random, { fromMs }: FaultTargets): number {
  return fromMs + random.below(START_WINDOW_MS);
}

/** Returns the longest of the system's timeouts. */
export function longestMs({ timeoutsMs }: FaultTargets): number {
  return Math.max(...timeoutsMs);
}

function crashableRoles({ roles }: FaultTargets): RoleNodes[] {
  return roles.filter(({ crashes }) => crashes !== 'never');
}

/** Returns the nodes of all roles. */
export function serversOf({ roles }: FaultTargets): string[] {
  return roles.flatMap(({ nodes }) => nodes);
}

function allNodesOf(targets: FaultTargets): string[] {
  return [...serversOf(targets), ...targets.clients];
}
