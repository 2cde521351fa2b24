/** Turns the faults that an experiment names into the fault actions of a plan. */
import { PlanError, type FaultAction } from '../../../sim/index.ts';
import type { DrawStream } from '../define/scenario.ts';
import { groupBy } from '../group-by.ts';
import { drawRandomFaults } from './random-faults.ts';
import { faultOnNodes, faultOnSelected, type Timed } from './selectors.ts';
import { faultSettings, type Experiment, type NamedFault } from './settings.ts';
import { canonicalNames, fixedNodes, unknownTargetProblem, withRoleAlias } from './targets.ts';
import { otherSide, type Topology } from './topology.ts';

/** By default, a fault on a role starts at this time, when a cluster has elected its leader. */
const ROLES_FROM_MS = 1000;

/** The run for which faults are named. */
export interface FaultContext {
  readonly topology: Topology;
  readonly stream: DrawStream;
  /** The time at which the experiment is over, if it is known. */
  readonly endMs: number | undefined;
  /** True if the run itself ends the faults that are still in force at `endMs`. Default: false. */
  readonly keepsFaults?: boolean | undefined;
  /** The points in the servers' code at which `random` also crashes one of them. Default: none. */
  readonly crashPoints?: readonly string[] | undefined;
}

/** A valid fault, with an ID that is the same for all of its spellings. */
type CanonicalFault = NamedFault & Timed & { readonly reject: (problem: string) => never };

/**
 * Returns the actions of an experiment's faults. An ID is the fault's canonical spelling, and the
 * actions of a random fault add a number to it.
 * @throws PlanError if a fault names an unknown node, or crashes a node that cannot restart
 */
export function namedFaults({ faults, prefix }: Experiment, context: FaultContext): FaultAction[] {
  const { endMs, keepsFaults = false } = context;
  const all = faults.map((one) => canonical(one, prefix, context)).filter((one) => !isZero(one));
  const rank = ({ kind }: NamedFault): number => faultSettings.indexOf(kind);
  const distinct = [...new Map(all.map((fault) => [fault.id, fault])).values()].toSorted(
    (a, b) => rank(a) - rank(b) || a.atMs - b.atMs || (a.id < b.id ? -1 : 1),
  );
  const startsMs = distinct.filter((one) => 'who' in one && !isRandom(one)).map(({ atMs }) => atMs);
  return distinct
    .flatMap((fault) => actionsOf(fault, context, startsMs))
    .map(({ untilMs, ...action }) => {
      const hasEnd = untilMs !== undefined && !(keepsFaults && untilMs === endMs);
      return { ...action, ...(hasEnd && { untilMs }), isOptional: true };
    });
}

/** Returns the named faults of which no action had an effect. `idle` lists the IDs of actions. */
export function idleNamedFaults(
  actions: readonly FaultAction[],
  idle: readonly string[],
): string[] {
  const idleIds = new Set(idle);
  const named = actions.filter(({ id }) => faultSettings.some((kind) => id.startsWith(`${kind} `)));
  return [...groupBy(named, ({ id }) => id.replace(/ #\d+$/, ''))]
    .filter(([, same]) => same.every(({ id }) => idleIds.has(id)))
    .map(([name]) => name);
}

/** Returns true for a loss or a latency of zero, which only asks for a reliable network. */
function isZero(fault: NamedFault): boolean {
  return fault.kind === 'loss'
    ? fault.ppm === 0
    : fault.kind === 'latency' && fault.rangeMs[1] === 0;
}

function isRandom(fault: NamedFault): boolean {
  return 'who' in fault && fault.who.join() === 'random';
}

function canonical(
  named: NamedFault,
  prefix: string,
  { topology, endMs }: FaultContext,
): CanonicalFault {
  const reject = (problem: string): never => {
    throw new PlanError(`${prefix}${named.text}: ${problem}`);
  };
  const { untilMs = endMs } = named;
  let [fault, defaultMs] = [named, 0];
  const names = ('who' in named ? named.who : named.target)?.map((name) =>
    withRoleAlias(name, topology),
  );
  if (names !== undefined && !isRandom(named)) {
    const problem = unknownTargetProblem(names, topology);
    if (problem !== undefined)
      reject('who' in named ? `${problem}, or write only random` : problem);
    const who = canonicalNames(names, topology);
    fault = 'who' in named ? { ...named, who } : { ...named, target: who };
    if (allFixedNodes(names, topology) === undefined)
      defaultMs = Math.min(ROLES_FROM_MS, Math.floor((untilMs ?? Infinity) / 2));
  }
  const { fromMs: atMs = defaultMs } = named;
  const times = untilMs === endMs ? [atMs] : [atMs, untilMs!];
  const window = times.length === 1 && atMs === defaultMs ? '' : `@${timesText(times)}`;
  const target = fault.target === undefined ? '' : `${fault.target.join()}=`;
  return {
    ...fault,
    id: `${fault.kind} ${target}${valueText(fault)}${window}`,
    atMs,
    untilMs,
    reject,
  };
}

/** Returns the nodes of a list of names, or undefined if one of them is a role that moves. */
function allFixedNodes(names: readonly string[], topology: Topology): string[] | undefined {
  const nodes = names.map((name) => fixedNodes(name, topology));
  return nodes.every((some) => some !== undefined) ? nodes.flat() : undefined;
}

function valueText(fault: NamedFault): string {
  if (fault.kind === 'loss') return `${fault.ppm / 10_000}%`;
  return fault.kind === 'latency' ? timesText([...new Set(fault.rangeMs)]) : fault.who.join();
}

function timesText(timesMs: readonly number[]): string {
  return timesMs.map((ms) => (ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`)).join('..');
}

function actionsOf(
  fault: CanonicalFault,
  context: FaultContext,
  otherStartsMs: readonly number[],
): FaultAction[] {
  const { topology, stream, endMs, keepsFaults = false } = context;
  const { id, atMs, untilMs, target, reject } = fault;
  const timed = { id, atMs, untilMs };
  const links = target && {
    between: [allFixedNodes(target, topology) ?? { select: target.join() }] as const,
  };
  if (fault.kind === 'loss') return [{ ...timed, ...links, kind: 'loss', ppm: fault.ppm }];
  if (fault.kind === 'latency')
    return [{ ...timed, ...links, kind: 'delay', extraMs: fault.rangeMs }];
  const { kind, who } = fault;
  if (isRandom(fault)) {
    const window = { ...timed, otherStartsMs, endsInFault: keepsFaults && untilMs === endMs };
    const drawn =
      drawRandomFaults(kind, stream(`experiment/${id}`), topology, window) ??
      reject(`the scenario has no server to ${kind}`);
    const actions = [...drawn, ...(kind === 'crash' ? drawPointCrashes(timed, context) : [])];
    // An action without nodes lets the run report that the other faults left no room for this one.
    if (actions.length === 0) return [faultOnNodes(kind, [], topology, timed)];
    return actions.map((action, i) => ({ ...action, id: `${id} #${i + 1}` }));
  }
  const nodes = who.flatMap((name) => fixedNodes(name, topology) ?? []);
  const kept = nodes.find((node) => topology.cannotRestart.includes(node));
  if (kind === 'crash' && kept !== undefined)
    reject(`${kept} is assumed not to crash; partition it instead`);
  const isFixed = allFixedNodes(who, topology) !== undefined;
  const smallest = nodes.length > 0 ? nodes : topology.servers.slice(0, 1);
  if (kind === 'partition' && otherSide(smallest, topology).length === 0)
    reject('no node is left on the other side; name fewer nodes');
  return [
    isFixed ? faultOnNodes(kind, nodes, topology, timed) : faultOnSelected(kind, who.join(), timed),
  ];
}

/** Draws a quick restart at each crash point, which a server may reach at any time. */
function drawPointCrashes(
  timed: Timed,
  { crashPoints = [], topology, stream }: FaultContext,
): FaultAction[] {
  return crashPoints.map((point) => {
    const random = stream(`experiment/${timed.id}/${point}`);
    const [nth, downMs] = [random.between(1, 20), random.between(1, 20)];
    return { ...timed, kind: 'crash-point', node: topology.servers, point, nth, downMs };
  });
}
