/**
 * Draws few operations under many overlapping faults. Some bugs need a fault of a client, several
 * faults of servers and a late duplicate within one operation. Independent faults almost never
 * combine like that, so this schedule draws the faults and the times of the operations together.
 *
 * A plan has a few rounds. At the start of a round, some clients are interrupted in an operation.
 * Servers then fail several times in a row, so that a role can move away and return, while the
 * other clients keep working. At the end, the interrupted clients continue, and copies of the
 * round's first messages arrive.
 */
import {
  type AimedFaults,
  type FaultAction,
  type NodeTarget,
  type Random,
  withinBudget,
} from '../../../sim/index.ts';
import { type ChaosPlan, replicatedKinds } from '../../definitions/define/chaos.ts';
import type { ClientPlan } from '../../definitions/define/plan.ts';
import type { ClientLoad } from '../workload/workload.ts';
import { isAmongKinds } from './lasting-faults.ts';
import { type FaultTargets, lastFaultEndMs, longestMs, serversOf } from './standard-faults.ts';

/** The facts about a system from which a dense plan is drawn. */
export interface DenseTargets extends FaultTargets {
  /** The roles that move between servers, such as the leader. */
  readonly selectors: readonly string[];
  /** The system's settings for `chaos`, which limit the faults. */
  readonly chaos: Partial<ChaosPlan>;
  readonly clientsRestart: boolean;
}

/** The faults of a dense plan, and the times at which its clients should start operations. */
export interface DenseSchedule {
  readonly faults: readonly FaultAction[];
  /** Gives a client's operations their times. Those that are left over follow the last round. */
  place(client: ClientPlan): ClientPlan;
  /** The end of the last round, in ms. All late copies have arrived by then. */
  readonly endMs: number;
}

interface Interval {
  readonly atMs: number;
  readonly untilMs: number;
}

/** The ways to disturb a node. A `deaf` node receives nothing, and a `mute` one sends nothing. */
const DISTURBANCES = ['crash', 'crash', 'pause', 'off', 'off', 'deaf', 'mute', 'clog'] as const;
type Disturbance = (typeof DISTURBANCES)[number];

/** A few round trips take about this long, in ms. */
const BRIEF_MS = 30;

/** Clients are interrupted within this many ms of the start of a round. */
const OPENING_MS = 150;

/** The ways in which the clients of one round are interrupted. */
const INTERRUPTIONS: readonly (readonly Disturbance[])[] = [
  ['pause'],
  ['pause', 'crash', 'clog'],
  ['crash'],
];

/** The number of additional faults in a round is picked from this list. */
const EXTRA_FAULTS = [0, 0, 4, 8, 16];

/** Draws the faults of one run, and the times of its operations. */
export function drawDenseSchedule(random: Random, targets: DenseTargets): DenseSchedule {
  const schedule = new ScheduleBuilder(random, targets);
  for (let rounds = random.pick([1, 1, 2, 3]); rounds > 0; rounds--) schedule.addRound();
  const { faults, startsMs, endMs } = schedule;
  const { kinds = replicatedKinds, budget } = targets.chaos;
  // The roles have already limited the crashes.
  const tolerated = faults.filter((fault) => fault.kind === 'crash' || isAmongKinds(fault, kinds));
  return {
    faults: budget === undefined ? tolerated : withinBudget(tolerated, budget),
    endMs,
    place(client) {
      const startOf = (i: number): number => startsMs.get(client.id)?.[i] ?? endMs;
      const intents = client.intents.map((one, i) => ({ ...one, thinkMs: 0, atMs: startOf(i) }));
      return { ...client, intents };
    },
  };
}

/** Reduces a system's load to a few operations, which meet on the same keys. */
export function withDenseLoad({ operations, keys }: Partial<ClientLoad>): Partial<ClientLoad> {
  return {
    ...(operations !== undefined && { operations: Math.min(operations, 5) }),
    ...(keys !== undefined && { keys: Math.min(keys, 2) }),
  };
}

/** Returns the selectors whose nodes these faults of `chaos` may crash. */
function crashedSelectors({ node, kinds = ['crash'] }: AimedFaults): string[] {
  if (!kinds.includes('crash')) return [];
  const targets = typeof node === 'object' && 'oneOf' in node ? node.oneOf : [node];
  return targets.flatMap((one) => (typeof one === 'object' && 'select' in one ? one.select : []));
}

/** Returns the time by which all faults have ended, and all their copies have arrived. */
export function lastArrivalMs(faults: readonly FaultAction[]): number {
  const arrivals = faults.map((fault) =>
    fault.kind === 'duplicate' ? (fault.untilMs ?? 0) + (fault.laterMs?.[1] ?? 0) : 0,
  );
  return Math.max(lastFaultEndMs(faults), ...arrivals);
}

class ScheduleBuilder {
  readonly faults: FaultAction[] = [];
  /** The times at which each client starts an operation, in ascending order. */
  readonly startsMs: Map<string, number[]>;
  endMs: number;
  private readonly random: Random;
  private readonly targets: DenseTargets;
  /** The nodes and selectors that may still crash. */
  private readonly crashable: Set<string>;
  /** The nodes without durable state. Only one of them crashes in a run. */
  private readonly fragile: readonly string[];

  constructor(random: Random, targets: DenseTargets) {
    const { roles, clients, clientsRestart, chaos } = targets;
    const crashableSelectors = (chaos.aimed ?? []).flatMap(crashedSelectors);
    const nodesWith = (tolerance: string): string[] =>
      roles.flatMap(({ nodes, crashes }) => (crashes === tolerance ? nodes : []));
    this.random = random;
    this.targets = targets;
    this.startsMs = new Map(clients.map((id) => [id, []]));
    this.endMs = targets.fromMs + random.between(1, longestMs(targets));
    // A system's selectors know which of these nodes it can afford to lose.
    this.fragile = crashableSelectors.length > 0 ? [] : nodesWith('one-at-a-time');
    this.crashable = new Set([
      ...nodesWith('any'),
      ...this.fragile,
      ...crashableSelectors,
      ...(clientsRestart ? clients : []),
    ]);
  }

  addRound(): void {
    const { random, targets } = this;
    const timeoutMs = random.pick([...targets.timeoutsMs, longestMs(targets)]);
    const atMs = this.endMs + BRIEF_MS;
    const outages = this.addOutages(atMs + random.pick([-1, OPENING_MS, OPENING_MS]), timeoutMs);
    const untilMs = outages.at(-1)!.untilMs + OPENING_MS + random.between(1, timeoutMs);
    const round = { atMs, untilMs };
    const interruptions = random.pick(INTERRUPTIONS);
    for (const [i, client] of random.shuffle(targets.clients).entries()) {
      if (i > 0 && random.chance(3, 4)) {
        this.interrupt(client, random.pick(interruptions), round);
        continue;
      }
      const outage = random.pick([outages[0]!, random.pick(outages)]);
      this.startOperation(client, outage.atMs + random.between(-5, BRIEF_MS));
      this.startOperation(client, random.between(outage.atMs, outage.untilMs));
      this.startOperation(client, outage.untilMs);
    }
    this.addLateCopies(round);
    for (let i = random.pick(EXTRA_FAULTS); i > 0; i--) this.addExtraFault(round, outages);
    this.endMs = round.untilMs + OPENING_MS;
  }

  /** Adds consecutive outages of servers, each of which outlasts a timeout. */
  private addOutages(fromMs: number, timeoutMs: number): Interval[] {
    const { random, targets } = this;
    // If the holder of a role fails twice in a row, the role often returns to its first holder.
    const roles = random.chance(2, 3) ? targets.selectors.filter(() => random.chance(3, 4)) : [];
    const usual = random.pick(DISTURBANCES);
    let atMs = fromMs;
    return Array.from({ length: random.pick([2, 2, 3]) }, () => {
      const outage = { atMs, untilMs: atMs + random.between(timeoutMs, 3 * timeoutMs) };
      const victims = roles.length > 0 ? roles : this.drawServers();
      const disturbance = random.pick([usual, random.pick(DISTURBANCES)]);
      for (const victim of victims) this.disturb(victim, disturbance, outage);
      atMs = outage.untilMs + random.between(1, timeoutMs);
      return outage;
    });
  }

  private drawServers(): string[] {
    const { random, targets } = this;
    const { nodes } = random.pick(targets.roles);
    return random.shuffle(nodes).slice(0, random.pick([1, random.between(1, nodes.length)]));
  }

  /** Starts an operation of a client, and disturbs the client in the middle of it. */
  private interrupt(client: string, how: Disturbance, round: Interval): void {
    const { random, faults } = this;
    const atMs = round.atMs + random.between(1, OPENING_MS);
    this.startOperation(client, round.atMs);
    // Slow replies stretch the operation, so that the interruption can hit any of its steps.
    const delay = { kind: 'delay', to: client, extraMs: [BRIEF_MS, 2 * BRIEF_MS] } as const;
    faults.push({ id: `delay${faults.length}`, ...delay, atMs: round.atMs, untilMs: atMs });
    if (how !== 'crash') return this.disturb(client, how, { ...round, atMs });
    const restartMs = atMs + random.between(1, BRIEF_MS);
    this.disturb(client, 'crash', { atMs, untilMs: restartMs });
    // The next operation overlaps with the abandoned one. A deaf client retries it all round long.
    this.startOperation(client, restartMs);
    if (random.chance(1, 2)) this.disturb(client, 'deaf', { ...round, atMs });
  }

  /** Repeats the first messages of a round at its end, either in their order or shuffled. */
  private addLateCopies({ atMs, untilMs }: Interval): void {
    const { random, targets } = this;
    const latestMs = untilMs - atMs - random.pick([OPENING_MS, OPENING_MS, 0]);
    this.faults.push({
      id: `copies${this.faults.length}`,
      kind: 'duplicate',
      ...(targets.clients.length > 0 && random.chance(1, 2) && { from: targets.clients }),
      ppm: random.pick([500_000, 1_000_000, 1_000_000]),
      laterMs: [random.pick([1, latestMs, latestMs]), latestMs],
      atMs: atMs - 1,
      untilMs: atMs + OPENING_MS,
    });
  }

  /** Disturbs a node soon after the start or end of an outage. A third of these hit clients. */
  private addExtraFault(round: Interval, outages: readonly Interval[]): void {
    const { random, targets } = this;
    const momentMs = random.pick(outages)[random.pick(['atMs', 'untilMs'] as const)];
    const drawMs = (): number => random.between(1, random.pick([BRIEF_MS, ...targets.timeoutsMs]));
    const atMs = Math.min(momentMs + drawMs(), round.untilMs);
    const untilMs = Math.min(atMs + drawMs(), round.untilMs + BRIEF_MS);
    const isClient = targets.clients.length > 0 && random.chance(1, 3);
    const node = random.pick(isClient ? targets.clients : serversOf(targets));
    this.disturb(node, random.pick(DISTURBANCES), { atMs, untilMs });
  }

  private startOperation(client: string, atMs: number): void {
    const times = this.startsMs.get(client)!;
    times.push(Math.max(atMs, times.at(-1) ?? 0));
  }

  /** Adds a fault of a node or selector. One that must not crash is paused instead. */
  private disturb(name: string, wanted: Disturbance, interval: Interval): void {
    const { faults, fragile, crashable } = this;
    if (interval.untilMs <= interval.atMs) return;
    const disturbance = wanted === 'crash' && !crashable.has(name) ? 'pause' : wanted;
    if (disturbance === 'crash' && fragile.includes(name)) {
      for (const id of fragile) crashable.delete(id);
    }
    const node: NodeTarget = this.targets.selectors.includes(name) ? { select: name } : name;
    const effects = {
      crash: { kind: 'crash', node },
      pause: { kind: 'pause', node },
      off: { kind: 'cut', between: [node] },
      deaf: { kind: 'cut', to: node },
      mute: { kind: 'cut', from: node },
      clog: { kind: 'clog', from: node },
    } as const;
    faults.push({ id: `${disturbance}${faults.length}`, ...effects[disturbance], ...interval });
  }
}
