/** The scenarios that every system gets. docs/defining-systems.md describes them for users. */
import type { CrashLimits } from '../../definitions/define/assumptions.ts';
import { lastingKinds, planChaos, replicatedKinds } from '../../definitions/define/chaos.ts';
import type { Phases } from '../../definitions/define/phases.ts';
import type { ClientPlan, Decisions } from '../../definitions/define/plan.ts';
import type { DrawStream, Layers } from '../../definitions/define/scenario.ts';
import { chaosProbes } from '../../definitions/judge/probes.ts';
import { drawCrashes } from '../workload/crash-table.ts';
import {
  busyAround,
  isTimedClient,
  type LoadParams,
  momentsOf,
} from '../../definitions/define/follow-faults.ts';
import type { ClientLoad, ClientNeeds } from '../workload/workload.ts';
import { drawLies, LIES } from './adversary.ts';
import { drawDenseSchedule, lastArrivalMs, withDenseLoad } from './dense-faults.ts';
import { deposeServers, drawDepositions } from './deposed-server.ts';
import { LIE_KINDS, type LieKind, MALFORMED_KINDS } from './falsify.ts';
import { drawLastingFaults } from './lasting-faults.ts';
import { widenWindows } from './short-windows.ts';
import { drawOutage, drawSlowOutage } from './outages.ts';
import type { ResolvedSystem } from './cluster.ts';
import type { StandardScenarioName, SystemScenario } from './definition.ts';
import * as schedules from './standard-faults.ts';

/** A standard scenario without its name, which depends on the system that uses it. */
export interface StandardScenario extends Omit<
  SystemScenario<Phases, Layers, unknown>,
  'name' | 'plan'
> {
  /** Returns false if the scenario makes no sense for a system. Default: it suits every system. */
  suits?(system: ResolvedSystem): boolean;
  /** A standard scenario that includes these faults. If a system has it, `grade` skips this one. */
  readonly coveredBy?: StandardScenarioName;
  /** A standard scenario whose kinds of fault this one uses. Turning that off turns off both. */
  readonly extends?: StandardScenarioName;
  /** Returns the defaults that differ from the system's, which are `params`. Default: none. */
  defaultsFor?(
    params: Phases & Partial<ClientLoad>,
    system: ResolvedSystem,
  ): Partial<Phases & ClientLoad>;
  /**
   * Draws the scenario's plan. `system` is a parameter because a system may override the workload
   * for this one scenario.
   */
  planFor(
    system: ResolvedSystem,
    stream: DrawStream,
    params: Phases,
    turn: number,
  ): Partial<Decisions>;
}

/** The optional parts that several systems share, and the export by which a solution joins each. */
export const SHARED_PARTS: ReadonlyMap<string, string> = new Map([
  ['client-restarts', 'survivesClientRestarts'],
  ['malformed-messages', 'validatesMessages'],
]);

/** The conditions of `lasting-faults` last for at least this many of the longest timeout. */
const LASTING_TIMEOUTS = 4;

export const standardScenarios: Readonly<Record<StandardScenarioName, StandardScenario>> = {
  chaos: {
    description: 'random crashes, partitions, pauses and message faults, all at once',
    isChaos: true,
    widensWindows: true,
    atLeast: { 'under faults': 5 },
    probes: chaosProbes,
    planFor: planStandardChaos,
    run: (_, cluster) => cluster.healAndFinish(),
  },
  'crash-at-point': {
    description: 'servers crash between two steps of the protocol',
    suits: canCrash,
    atLeast: { crashes: 1 },
    ...scheduled(schedules.crashesAtPoints),
  },
  'isolate-role': {
    description: 'servers of one role are cut off together with a client that keeps reading',
    atLeast: { lost: 1 },
    coveredBy: 'deposed-server',
    ...scheduled(schedules.isolatedRoles, { hasReader: true }),
  },
  'late-duplicates': {
    description: 'duplicated messages arrive late, after their receiver has restarted',
    ...scheduled(schedules.lateDuplicates),
  },
  'short-windows': {
    description: 'servers restart under twice the load, with slow fsyncs and losses before a crash',
    suits: canCrash,
    atLeast: { crashes: 1 },
    ...scheduled(schedules.earlyDuplicates),
    widensWindows: 'always',
    // Even a widened window is hit in only about one run out of ten.
    seedFactor: 2,
    defaultsFor: withMoreClients,
  },
  'near-timeouts': {
    description: 'links hold their messages for just under or just over a timeout',
    // A search starts here because these faults are mild, and progress is due only after healing.
    isSearched: true,
    atLeast: { 'under faults': 10 },
    ...scheduled(schedules.linksHeldNearTimeouts),
  },
  'delay-then-cut': {
    description: 'messages to a server are delayed, and the server is cut off when they arrive',
    atLeast: { 'under faults': 10 },
    coveredBy: 'deposed-server',
    ...scheduled(schedules.delaysThenCuts),
  },
  'deposed-server': {
    description:
      'a client keeps reading from a server that is cut off, while others write elsewhere',
    suits: (system) => system.tolerates !== undefined,
    atLeast: { lost: 1 },
    planFor: planDepositions,
    async run(t, cluster) {
      await deposeServers(t);
      await cluster.healAndFinish();
    },
  },
  'replace-servers': {
    description: 'every server restarts, one after the other, while a client is away',
    suits: canCrash,
    atLeast: { crashes: 1 },
    ...scheduled(schedules.serversReplaced),
  },
  'restart-clients': {
    description: 'clients crash in the middle of an operation, and restart',
    suits: (system) => system.clientsRestart === true,
    part: 'client-restarts',
    atLeast: { crashes: 1, operations: 1 },
    ...scheduled(schedules.clientRestarts),
    widensWindows: false,
  },
  'slow-network': {
    description: 'every message takes up to an eighth of the shortest timeout, for the whole run',
    planFor: planSlowNetwork,
    run: (_, cluster) => cluster.healAndFinish(),
  },
  'lasting-faults': {
    description: 'a few conditions, such as cut links or a slow server, last for several timeouts',
    extends: 'chaos',
    isChaos: true,
    seedFactor: 2,
    defaultsFor(params, system) {
      const longestMs = Math.ceil(Math.max(...Object.values(system.timeouts(params))));
      const chaosMs = Math.max(params.chaosMs, LASTING_TIMEOUTS * longestMs);
      return { ...withMoreClients(params), chaosMs };
    },
    planFor: planLastingFaults,
    run: (_, cluster) => cluster.healAndFinish(),
  },
  'dense-faults': {
    description: 'a few operations span crashes of clients and servers, and very late duplicates',
    suits: (system) => system.hasDenseFaults !== false,
    extends: 'chaos',
    isGraded: false,
    atLeast: { operations: 1, 'under faults': 1 },
    defaultsFor: withDenseLoad,
    planFor: planDenseFaults,
    widensWindows: true,
    run: ({ plan }, cluster) => cluster.healAndFinish(lastArrivalMs(plan.faults)),
  },
  outage: {
    description:
      'nodes that the system can afford to lose stay down or cut off; clients must finish',
    suits: (system) => system.tolerates !== undefined,
    atLeast: { 'under faults': 2 },
    planFor: planOutage(false),
    run: (_, cluster) => cluster.finishDuringOutage(),
  },
  'slow-outage': {
    description:
      'nodes that the system can afford to lose are slower than its timeouts; clients must finish',
    suits: (system) => system.tolerates !== undefined,
    extends: 'outage',
    // The handouts promise progress only while nodes are down or cut off.
    isGraded: false,
    atLeast: { 'under faults': 2 },
    planFor: planOutage(true),
    run: (_, cluster) => cluster.finishDuringOutage(),
  },
  'derived-lies': {
    description: 'untrusted nodes alter, rearrange and replay their messages, and sign the results',
    suits: (system) => system.adversary !== undefined,
    isChaos: true,
    atLeast: { [LIES]: 1 },
    planFor: planLies(LIE_KINDS),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  'malformed-lies': {
    description: 'untrusted nodes send fractions, huge numbers, wrong types and missing fields',
    suits: (system) => system.adversary !== undefined,
    part: 'malformed-messages',
    atLeast: { [LIES]: 1 },
    planFor: planLies(MALFORMED_KINDS),
    run: (_, cluster) => cluster.healAndFinish(),
  },
};

/** Spreads the same operations over up to twice as many clients, so that more of them overlap. */
function withMoreClients({ clients, operations }: Partial<ClientLoad>): Partial<ClientLoad> {
  return {
    ...(clients !== undefined && { clients: Math.max(clients, Math.min(2 * clients, 8)) }),
    ...(operations !== undefined && { operations: Math.ceil(operations / 2) }),
  };
}

function canCrash({ roles }: ResolvedSystem): boolean {
  return Object.values(roles).some(({ crashes }) => crashes !== 'never');
}

function planOutage(isSlow: boolean): StandardScenario['planFor'] {
  return (system, stream, params, turn) => {
    const targets = targetsOf(system, stream, params);
    const timing = { turn, gapMs: outageGapMs(system, params) };
    const [random, outages] = [stream('faults'), system.tolerates!(params)];
    const faults = isSlow
      ? drawSlowOutage(random, targets, outages, turn)
      : drawOutage(random, targets, outages, timing);
    // Keep clients active long after the outage has started, so that they cannot finish before it.
    const spanMs = 2 * schedules.lastFaultEndMs(faults) + 2 * Math.max(...targets.timeoutsMs);
    return {
      ...drawProfiles(system, stream, params),
      // Servers get no planned misbehavior, because the outage uses up the system's redundancy.
      clients: system.workload.drawClients(stream, params, { spanMs }),
      faults: [...schedules.randomPhases(stream('phases'), targets), ...faults],
    };
  };
}

function planLastingFaults(
  system: ResolvedSystem,
  stream: DrawStream,
  params: Phases,
): Partial<Decisions> {
  const targets = targetsOf(system, stream, params);
  const chaos = system.chaos?.(stream, params) ?? {};
  const untilMs = params.warmUpMs + params.chaosMs;
  const faults = drawLastingFaults(stream('faults'), targets, chaos, untilMs);
  return {
    ...drawProfiles(system, stream, params),
    clients: drawPlanEntries(system, stream, params, { spanMs: untilMs }),
    faults: [...schedules.randomPhases(stream('phases'), targets), ...faults],
  };
}

function planDenseFaults(
  system: ResolvedSystem,
  stream: DrawStream,
  params: Phases,
): Partial<Decisions> {
  const chaos = system.chaos?.(stream, params) ?? {};
  const schedule = drawDenseSchedule(stream('faults'), {
    ...targetsOf(system, stream, params),
    selectors: Object.keys(system.selectors ?? {}),
    clientsRestart: system.clientsRestart === true,
    chaos,
  });
  const clients = drawPlanEntries(system, stream, params, { spanMs: schedule.endMs });
  const isTimed = system.loadFollowsFaults === true;
  return {
    ...drawProfiles(system, stream, params),
    disk: stream('disk').pick(chaos.disks ?? [...DISKS, 'reordered']),
    clients: clients.map((one) => (isTimed && isTimedClient(one) ? schedule.place(one) : one)),
    faults: schedule.faults,
  };
}

function planDepositions(
  system: ResolvedSystem,
  stream: DrawStream,
  params: Phases,
  turn: number,
): Partial<Decisions> {
  const targets = targetsOf(system, stream, params);
  const { kinds = lastingKinds } = system.chaos?.(stream, params) ?? {};
  const options = { turn, stepsClocks: (kinds.clock ?? 0) > 0 };
  const { entry, spanMs } = drawDepositions(stream('faults'), targets, options);
  // A stale read needs a write and then a read soon after the cut, so no client may finish early.
  const { operations, thinkMs = 0 } = params as Partial<ClientLoad>;
  const load = operations !== undefined && {
    operations: 2 * operations,
    thinkMs: Math.max(thinkMs, Math.ceil(spanMs / operations)),
  };
  const needs = { spanMs, hasReader: true, reads: operations && 6 * operations };
  return {
    ...drawProfiles(system, stream, params),
    clients: [...drawPlanEntries(system, stream, { ...params, ...load }, needs), entry],
    faults: schedules.randomPhases(stream('phases'), targets),
  };
}

/** Applies {@link widenWindows} to a drawn plan, within the limits that the system declares. */
export function widenPlan(
  system: ResolvedSystem,
  stream: DrawStream,
  params: Phases,
  drawn: Partial<Decisions>,
): Partial<Decisions> {
  const own: DrawStream = (name) => stream(`windows/${name}`);
  const { disks = DISKS } = system.chaos?.(own, params) ?? {};
  const targets = targetsOf(system, own, params);
  const chaosEndMs = params.warmUpMs + params.chaosMs;
  return widenWindows(own('faults'), drawn, { targets, disks, chaosEndMs });
}

/**
 * Moves the clients' operations to the faults of a drawn plan, unless its load is steady. A
 * system's run has few operations, so none is dropped.
 */
export function withLoad(
  stream: DrawStream,
  params: Phases & LoadParams,
  turn: number,
  drawn: Partial<Decisions>,
): Partial<Decisions> {
  const { clients = [], faults = [] } = drawn;
  if (params.load === 'drawn' ? turn % 2 === 0 : params.load === 'steady') return drawn;
  const endMs = params.warmUpMs + params.chaosMs;
  const moments = momentsOf(faults).filter((ms) => ms <= endMs);
  return {
    ...drawn,
    clients: clients.flatMap((client) =>
      isTimedClient(client) ? busyAround(stream, params, [client], moments, true) : client,
    ),
  };
}

/** Draws lies, and in half of the runs also faults, so that the liars take part in recoveries. */
function planLies(kinds: readonly LieKind[]): StandardScenario['planFor'] {
  return (system, stream, params, turn) => {
    const targets = targetsOf(system, stream, params);
    const coalitions = system.adversary!.coalitions(params);
    const liars = coalitions[turn % coalitions.length] ?? [];
    const spanMs = params.warmUpMs + params.chaosMs;
    const random = stream('faults');
    const faults = random.chance(1, 2) ? schedules.linksHeldNearTimeouts(random, targets) : [];
    const clients = system.workload.drawClients(stream, params, { spanMs });
    const nodes = [...schedules.serversOf(targets), ...targets.clients];
    return {
      ...drawProfiles(system, stream, params),
      clients: [...clients, drawLies(stream('lies'), liars, nodes, spanMs, kinds)],
      faults: [...schedules.randomPhases(stream('phases'), targets), ...faults],
    };
  };
}

/**
 * Returns `planFor` and `run` for a scenario that injects the faults from `drawFaults`. After the
 * last fault has ended, the clients must finish.
 */
function scheduled(
  drawFaults: schedules.DrawFaults,
  needs: ClientNeeds = {},
): Pick<StandardScenario, 'planFor' | 'run' | 'widensWindows'> {
  return {
    widensWindows: true,
    planFor(system, stream, params) {
      const targets = targetsOf(system, stream, params);
      const faults = drawFaults(stream('faults'), targets);
      const spanMs = schedules.lastFaultEndMs(faults);
      return {
        ...drawProfiles(system, stream, params),
        clients: drawPlanEntries(system, stream, params, { ...needs, spanMs }),
        faults: [...schedules.randomPhases(stream('phases'), targets), ...faults],
      };
    },
    run({ plan, params }, cluster) {
      // Wait at least until the end of the usual fault phase. Crash-point faults have no end time,
      // so `lastFaultEndMs` alone would leave them too little time to trigger.
      const usualEndMs = params.warmUpMs + params.chaosMs;
      return cluster.healAndFinish(Math.max(usualEndMs, schedules.lastFaultEndMs(plan.faults)));
    },
  };
}

/** Draws the disk and the event order. The network is the system's default. */
function drawProfiles(
  system: ResolvedSystem,
  stream: DrawStream,
  params: Phases,
): Partial<Decisions> {
  const { disks = DISKS } = system.chaos?.(stream, params) ?? {};
  return {
    disk: stream('scheduled/disk').pick(disks),
    ties: stream('scheduled/ties').pick(['fifo', 'random'] as const),
  };
}

const DISKS: readonly string[] = ['perfect', 'lossy', 'torn'];

function planStandardChaos(
  system: ResolvedSystem,
  stream: DrawStream,
  params: Phases,
): Partial<Decisions> {
  const targets = targetsOf(system, stream, params);
  const { roles } = targets;
  const durable = roles.filter(({ crashes }) => crashes === 'any');
  const areAllDurable = durable.length === roles.length;
  const points = durable.flatMap(({ crashPoints }) => crashPoints);
  const durableNodes = durable.flatMap(({ nodes }) => nodes);
  const clients = system.workload.drawClients(stream, params);
  const plan = planChaos(stream, params, {
    profiles: ['lan', 'madsim', 'vopr'],
    disks: DISKS,
    clients,
    servers: schedules.serversOf(targets),
    kinds: areAllDurable ? replicatedKinds : lastingKinds,
    aimed: areAllDurable ? [] : schedules.toleratedCrashes(roles),
    faults: points.length === 0 ? [] : drawCrashes(stream, params, durableNodes, points, 6),
    ...system.chaos?.(stream, params),
  });
  return { ...plan, clients: [...plan.clients!, ...(system.serverPlans?.(stream, params) ?? [])] };
}

/**
 * Draws a plan in which messages are slow for the whole run. The latency is a network setting
 * rather than a fault, so it continues after the faults end.
 */
function planSlowNetwork(
  system: ResolvedSystem,
  stream: DrawStream,
  params: Phases,
): Partial<Decisions> {
  const targets = targetsOf(system, stream, params);
  const shortestMs = Math.min(...targets.timeoutsMs);
  const slowestUs = Math.ceil((1000 * shortestMs) / 8);
  const fastestUs = stream('latency').pick([1, Math.ceil(slowestUs / 2), slowestUs]);
  return {
    network: { latencyUs: [fastestUs, slowestUs], callTimeoutMs: Math.max(50, shortestMs) },
    clients: drawPlanEntries(system, stream, params, {}),
    faults: schedules.randomPhases(stream('phases'), targets),
  };
}

function drawPlanEntries(
  system: ResolvedSystem,
  stream: DrawStream,
  params: Phases,
  needs: ClientNeeds,
): ClientPlan[] {
  const servers = system.serverPlans?.(stream, params) ?? [];
  return [...system.workload.drawClients(stream, params, needs), ...servers];
}

/** Collects the facts about a system from which its faults are drawn. */
export function targetsOf(
  system: ResolvedSystem,
  stream: DrawStream,
  params: Phases,
): schedules.FaultTargets {
  const timeoutsMs = Object.values(system.timeouts(params)).map(Math.ceil);
  const roles = Object.values(system.roles).map((role) => {
    const { crashPoints = [] } = role;
    return { nodes: role.nodes(params), crashes: crashToleranceOf(role, params), crashPoints };
  });
  // Draw clients only to learn their IDs. Use separate random streams, so that this draw does not
  // change the operations of the plan's real clients.
  const clients = system.workload.drawClients((name) => stream(`names/${name}`), params);
  return {
    roles: roles.filter(({ nodes }) => nodes.length > 0),
    clients: clients.map(({ id }) => id),
    timeoutsMs,
    recoveryMs: crashLimitsOf(system, params).recoveryMs,
    fromMs: params.warmUpMs,
  };
}

function crashToleranceOf(
  role: ResolvedSystem['roles'][string],
  params: Phases,
): schedules.CrashTolerance {
  return role.crashesFor?.(params) ?? role.crashes ?? 'any';
}

/** Collects the limits on crashes that a system's roles declare. */
export function crashLimitsOf(system: ResolvedSystem, params: Phases): CrashLimits {
  const nodesWith = (tolerance: schedules.CrashTolerance): string[] =>
    Object.values(system.roles).flatMap((role) =>
      crashToleranceOf(role, params) === tolerance ? role.nodes(params) : [],
    );
  const longestMs = Math.ceil(Math.max(...Object.values(system.timeouts(params))));
  return {
    never: nodesWith('never'),
    fragile: nodesWith('one-at-a-time'),
    recoveryMs: system.recoveryMs?.(params) ?? 5 * longestMs,
    clientsRestart: system.clientsRestart === true,
  };
}

/** Returns the time that a system needs between the end of one outage and the next one, in ms. */
export function outageGapMs(system: ResolvedSystem, params: Phases): number {
  const { never, fragile, recoveryMs } = crashLimitsOf(system, params);
  return system.recoveryMs !== undefined || never.length + fragile.length > 0 ? recoveryMs : 0;
}
