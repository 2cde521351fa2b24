/** Turns the faults that an experiment names into the fault actions of a plan. */
import { PlanError, type FaultAction, type NodeTarget } from '../../sim/index.ts';
import type { DrawStream } from '../define/scenario.ts';
import { drawCrashes, drawPartitions } from './random-faults.ts';
import type { Experiment, NamedFault } from './settings.ts';
import { partitionOf, type Topology } from './topology.ts';

/** By default, a fault on a role starts at this time, when a cluster has elected its leader. */
const ROLES_FROM_MS = 1000;

/**
 * Returns the actions of an experiment's faults. Their IDs start with the fault's `text`.
 * @param endMs the time at which the run heals, if it is known
 * @throws PlanError if a fault names an unknown node, or crashes a node that must stay up
 */
export function namedFaults(
  { faults, prefix }: Experiment,
  topology: Topology,
  stream: DrawStream,
  endMs: number | undefined,
): FaultAction[] {
  return faults.flatMap((fault) => {
    const reject: Reject = (problem) => {
      throw new PlanError(`${prefix}${fault.text}: ${problem}`);
    };
    return actionsOf(fault, { topology, stream, endMs, reject }).map((action, i, all) => ({
      ...action,
      id: all.length === 1 ? fault.text : `${fault.text} #${i + 1}`,
      isOptional: true,
    }));
  });
}

/** Returns the named faults of which no action had an effect. `idle` lists the IDs of actions. */
export function idleNamedFaults(
  experiment: Experiment | undefined,
  actions: readonly FaultAction[],
  idle: readonly string[],
): string[] {
  if (experiment === undefined) return [];
  const idleIds = new Set(idle);
  const effective = actions.filter(({ id }) => !idleIds.has(id));
  return experiment.faults
    .filter((fault) => !isZero(fault) && !effective.some(({ id }) => isActionOf(fault, id)))
    .map(({ text }) => text);
}

/** Returns true if an action of a plan comes from a named fault. */
function isActionOf({ text }: NamedFault, id: string): boolean {
  return id === text || id.startsWith(`${text} #`);
}

/** Returns true for a loss or a latency of zero, which only asks for a reliable network. */
function isZero(fault: NamedFault): boolean {
  return fault.kind === 'loss'
    ? fault.ppm === 0
    : fault.kind === 'latency' && fault.rangeMs[1] === 0;
}

type Reject = (problem: string) => never;

interface Context {
  readonly topology: Topology;
  readonly stream: DrawStream;
  readonly endMs: number | undefined;
  readonly reject: Reject;
}

function actionsOf(fault: NamedFault, context: Context): FaultAction[] {
  const { topology, stream, endMs, reject } = context;
  const { text: id, fromMs = 0, untilMs = endMs } = fault;
  const base = { id, atMs: fromMs, ...(untilMs !== undefined && { untilMs }) };
  if (isZero(fault)) return [];
  if (fault.kind === 'loss') return [{ ...base, kind: 'loss', ppm: fault.ppm }];
  if (fault.kind === 'latency') return [{ ...base, kind: 'delay', extraMs: fault.rangeMs }];
  if (fault.who.join() === 'random') {
    const draw = fault.kind === 'crash' ? drawCrashes : drawPartitions;
    const drawn = draw(stream(`experiment/${id}`), topology, base);
    return drawn.length > 0 ? drawn : reject(`the scenario has no server to ${fault.kind}`);
  }
  const roles = fault.who.filter((name) => topology.roles.includes(name));
  const nodes = fault.who.flatMap((name) => (roles.includes(name) ? [] : nodesOf(name, context)));
  const rolesFromMs = Math.min(ROLES_FROM_MS, Math.floor((untilMs ?? Infinity) / 2));
  if (roles.length > 0) base.atMs = fault.fromMs ?? rolesFromMs;
  const targets: NodeTarget[] = roles.map((select) => ({ select }));
  if (nodes.length > 0) targets.push([...new Set(nodes)]);
  if (fault.kind === 'crash') {
    const kept = nodes.find((node) => topology.neverCrash.includes(node));
    if (kept !== undefined) reject(`${kept} is assumed not to crash; partition it instead`);
    return targets.map((node) => ({ ...base, kind: 'crash', node }));
  }
  if (targets.length > 1) reject('name either one role or a list of nodes, such as s0,s1');
  const partition = partitionOf(targets[0]!, topology, base);
  return [partition ?? reject('no node is left on the other side; name fewer nodes')];
}

/** Returns the node with this name, all servers, or the nodes of a group such as `g1`. */
function nodesOf(name: string, { topology, reject }: Context): readonly string[] {
  const { servers, others, clients, roles } = topology;
  const known = [...servers, ...others, ...clients];
  if (known.includes(name)) return [name];
  const group = name === 'all' ? servers : known.filter((id) => id.startsWith(`${name}.`));
  if (group.length > 0) return group;
  const names = [...[servers, others, clients].flatMap(abridged), ...roles, 'all'].join(', ');
  return reject(`unknown node "${name}"; choose from ${names}, or write only random`);
}

function abridged(names: readonly string[]): readonly string[] {
  return names.length > 15 ? [...names.slice(0, 3), '...', names.at(-1)!] : names;
}
