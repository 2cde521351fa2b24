/**
 * Availability during faults. A system lists the sets of nodes that it can lose while it keeps
 * serving. The `outage` scenario takes each set away in turn, and does not bring it back until the
 * remaining clients have finished.
 */
import type { FaultAction, Random } from '../../../sim/index.ts';
import type { Hint } from '../../pack/pack.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { unknownNameProblem } from '../../definitions/define/needed.ts';
import { type FaultTargets, longestMs as longestTimeoutMs, slowerThan } from './standard-faults.ts';
import type { NodeLoss } from '../../definitions/define/cluster.ts';

/** The ways in which nodes can be lost: they crash, or they keep running without a network. */
export type OutageKind = 'down' | 'cut-off';

/** Nodes that a system can lose, all at once and permanently, while it keeps serving. */
export interface Outage {
  /** The lost nodes. Include the clients that depend on them, since those need not finish. */
  readonly nodes: readonly string[];
  /** How the nodes may be lost. Default: in both ways. */
  readonly kinds?: readonly OutageKind[] | undefined;
  /** The time that the system needs after its start before it tolerates this, in ms. Default: 0. */
  readonly afterMs?: number | undefined;
}

const KINDS: readonly OutageKind[] = ['down', 'cut-off'];

/** Returns one outage for each choice of `count` of the nodes. Returns none if `count` is 0. */
export function anyOf(
  nodes: readonly string[],
  count: number = 1,
  options: Omit<Outage, 'nodes'> = {},
): Outage[] {
  const choices = (from: number, left: number): string[][] =>
    left === 0
      ? [[]]
      : nodes
          .slice(from, Math.max(0, nodes.length - left + 1))
          .flatMap((node, i) => choices(from + i + 1, left - 1).map((rest) => [node, ...rest]));
  return count < 1 ? [] : choices(0, count).map((chosen) => ({ ...options, nodes: chosen }));
}

/** Returns one outage for each largest minority of the nodes. */
export function anyMinority(
  nodes: readonly string[],
  options: Omit<Outage, 'nodes'> = {},
): Outage[] {
  return anyOf(nodes, Math.ceil(nodes.length / 2) - 1, options);
}

/**
 * Combines the outages of independent groups, such as the replicas of several shards. The nth
 * result loses the nth outage of every group at once, so that there are few results and each node
 * has a turn. A group with fewer outages starts again from its first.
 */
export function inEachGroup(groups: readonly (readonly Outage[])[]): Outage[] {
  const count = Math.max(0, ...groups.map(({ length }) => length));
  return Array.from({ length: count }, (_, n) => {
    const parts = groups.flatMap((group) => group[n % group.length] ?? []);
    return {
      nodes: parts.flatMap(({ nodes }) => nodes),
      kinds: KINDS.filter((kind) => parts.every(({ kinds = KINDS }) => kinds.includes(kind))),
      afterMs: Math.max(...parts.map(({ afterMs = 0 }) => afterMs)),
    };
  });
}

/** Describes the first invalid field in the result of a system's `tolerates`, if there is one. */
export function outagesProblem(outages: unknown, known: readonly string[]): string | undefined {
  if (!Array.isArray(outages)) {
    const example = "a list such as anyMinority(servers) or [{ nodes: ['s0'] }]";
    return `"tolerates" must return ${example}, but it returned ${JSON.stringify(outages)}`;
  }
  for (const [i, outage] of outages.entries()) {
    const problem = outageProblem(outage, known);
    if (problem !== undefined) return `tolerates[${i}]${problem}`;
  }
  return undefined;
}

function outageProblem(outage: unknown, known: readonly string[]): string | undefined {
  if (typeof outage !== 'object' || outage === null || Array.isArray(outage)) {
    return `: expected an object such as { nodes: ['s0'] }, got ${JSON.stringify(outage)}`;
  }
  const field = unknownNameProblem(Object.keys(outage), ['nodes', 'kinds', 'afterMs'], 'an outage');
  if (field !== undefined) return `: ${field}`;
  const { nodes, kinds = KINDS, afterMs = 0 } = outage as Outage;
  const lists = [
    ['nodes', nodes, known, 'the system'],
    ['kinds', kinds, KINDS, 'the list of kinds'],
  ] as const;
  for (const [name, list, valid, owner] of lists) {
    const problem =
      Array.isArray(list) && list.length > 0
        ? unknownNameProblem(list, valid, owner)
        : `expected a list that is not empty, got ${JSON.stringify(list)}`;
    if (problem !== undefined) return `.${name}: ${problem}`;
  }
  return Number.isInteger(afterMs) && afterMs >= 0
    ? undefined
    : `.afterMs: expected an integer that is not negative, got ${JSON.stringify(afterMs)}`;
}

/**
 * Draws the faults of one run. Consecutive turns go through all outages, and then through all of
 * them again with the next kind. In half of the runs, other nodes are first away for a while, so
 * that the outage leaves the system with replicas that have fallen behind.
 * @param gapMs the time that the system needs between the end of one outage and the next one
 */
export function drawOutage(
  random: Random,
  targets: FaultTargets,
  outages: readonly Outage[],
  { turn, gapMs }: { readonly turn: number; readonly gapMs: number },
): FaultAction[] {
  if (outages.length === 0) return [];
  const outage = outages[turn % outages.length]!;
  const { kinds = KINDS } = outage;
  const kind = kinds[Math.floor(turn / outages.length) % kinds.length]!;
  const longestMs = Math.max(...targets.timeoutsMs);
  const earliestMs = Math.max(targets.fromMs, ...outages.map(({ afterMs = 0 }) => afterMs));
  const startMs = earliestMs + random.below(2 * longestMs);
  const earlier = random.pick(outages);
  const untilMs = startMs + random.between(1, 3 * longestMs);
  const atMs = untilMs + gapMs + random.below(longestMs);
  const earlierKind = random.pick(earlier.kinds ?? KINDS);
  const hasClients = earlier.nodes.some((node) => targets.clients.includes(node));
  if (random.chance(1, 2) || earlier === outage || hasClients) {
    return [faultOf('outage', outage, kind, { atMs: startMs })];
  }
  return [
    faultOf('earlier outage', earlier, earlierKind, { atMs: startMs, untilMs }),
    faultOf('outage', outage, kind, { atMs }),
  ];
}

/** The ID of the fault that {@link drawSlowOutage} draws. */
const SLOW_OUTAGE = 'slow outage';

/** The ID of a cut of all messages `to` a server, which a scenario counts as an outage. */
export const DEAF_OUTAGE = 'deaf server';

/**
 * Draws a gray failure: nodes that the system can afford to lose keep running, but their messages
 * take longer than any timeout. The system should treat them as if they were cut off.
 */
export function drawSlowOutage(
  random: Random,
  targets: FaultTargets,
  outages: readonly Outage[],
  turn: number,
): FaultAction[] {
  if (outages.length === 0) return [];
  const { nodes, afterMs = 0 } = outages[turn % outages.length]!;
  const timeoutMs = longestTimeoutMs(targets);
  const atMs = Math.max(targets.fromMs, afterMs) + random.below(timeoutMs);
  return [{ id: SLOW_OUTAGE, ...slowerThan(random, timeoutMs), between: [nodes], atMs }];
}

function faultOf(
  id: string,
  { nodes }: Outage,
  kind: OutageKind,
  times: { readonly atMs: number; readonly untilMs?: number },
): FaultAction {
  return kind === 'down'
    ? { id, kind: 'crash', node: nodes, ...times }
    : { id, kind: 'cut', between: [nodes], ...times };
}

/**
 * Returns the nodes that a plan loses permanently, or undefined if the system has not promised to
 * serve without them. That can happen in a plan that was shrunk or written by hand.
 */
export function toleratedLoss(
  faults: readonly FaultAction[],
  outages: readonly Outage[],
): readonly string[] | undefined {
  const lasting = faults.filter(({ untilMs }) => untilMs === undefined);
  const losses = lasting.map(lossOf);
  if (losses.includes(undefined)) return undefined;
  const nodesBy = (kind: OutageKind): string[] =>
    losses.flatMap((loss) => (loss?.kind === kind ? loss.nodes : []));
  const sinceMs = Math.min(...lasting.map(({ atMs }) => atMs));
  return excusedBy(outages, { down: nodesBy('down'), cutOff: nodesBy('cut-off'), sinceMs });
}

/** Returns the nodes of the first outage that covers a loss, or undefined if none does. */
export function excusedBy(
  outages: readonly Outage[],
  { down, cutOff, sinceMs }: NodeLoss,
): readonly string[] | undefined {
  if (down.length + cutOff.length === 0) return [];
  const covers = ({ nodes, kinds = KINDS, afterMs = 0 }: Outage): boolean =>
    sinceMs >= afterMs &&
    down.every((node) => kinds.includes('down') && nodes.includes(node)) &&
    cutOff.every((node) => kinds.includes('cut-off') && nodes.includes(node));
  // The whole outage is excused, because its clients may depend on any one of its servers.
  return outages.find(covers)?.nodes;
}

function lossOf(fault: FaultAction): { kind: OutageKind; nodes: readonly string[] } | undefined {
  if (fault.kind === 'cut' && fault.id === DEAF_OUTAGE && typeof fault.to === 'string')
    return { kind: 'cut-off', nodes: [fault.to] };
  const isSlow = fault.kind === 'delay' && fault.id === SLOW_OUTAGE;
  const isCutOff = (fault.kind === 'cut' || isSlow) && fault.between?.length === 1;
  const target = fault.kind === 'crash' ? fault.node : isCutOff ? fault.between[0] : undefined;
  const nodes = typeof target === 'string' ? [target] : target;
  if (!Array.isArray(nodes)) return undefined;
  return { kind: isCutOff ? 'cut-off' : 'down', nodes };
}

/** The name of the check that the `outage` scenario adds. */
export const OUTAGE_CHECK = 'clients finish while a tolerated failure lasts';

/** Reports a liveness violation if `areDone` is false. */
export function expectServed(
  t: Tester<{ readonly convergeMs: number }, unknown>,
  lost: readonly string[],
  areDone: boolean,
): void {
  t.expectInTime(OUTAGE_CHECK, areDone, () => {
    const pending = t.history.lines.filter(({ status }) => status === 'pending');
    const clients = [...new Set(pending.map(({ client }) => client))];
    const waiting = clients.filter((client) => !lost.includes(client)).join(', ') || 'a client';
    const without = lost.length === 0 ? 'although no node was lost' : `without ${lost.join(', ')}`;
    return {
      kind: 'an operation is still pending',
      message: `${waiting} could not finish in ${t.params.convergeMs} ms ${without}`,
    };
  });
}

export const outageHint: Hint = {
  checks: [OUTAGE_CHECK],
  isEssential: true,
  guarantee: 'the system keeps serving while the nodes that it can afford to lose stay away',
  source: "the system's handout",
  tests: [],
  questions: [
    'Does one fixed node store the data or make the decisions, so that nothing is replicated?',
    'Does some step wait for all nodes, where the protocol waits only for enough of them?',
    'Does a sender keep retrying one node, instead of trying another?',
  ],
};
