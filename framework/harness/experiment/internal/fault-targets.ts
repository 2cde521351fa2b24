/** Turns the nodes and roles of a named fault into the targets of its action. */
import type { NodeTarget } from '../../../../sim/faults/target.ts';
import { faultOptions } from '../fault-options.ts';
import { otherSideSelector } from './selectors.ts';
import type { NamedFault } from '../settings.ts';
import { fixedNodes } from '../targets.ts';
import { otherSide, type Topology } from '../topology.ts';

/** A named fault, with a function that throws an error about it. */
export type RejectableFault = NamedFault & {
  /** `--` if the fault is an option of a command, and empty if it is one of a test. */
  readonly prefix: string;
  readonly reject: (problem: string) => never;
};

/** Returns true for the side `all` of a cut, which means the nodes across from the other side. */
export function isAcross(names: readonly string[]): boolean {
  return names.join() === 'all';
}

/** Returns the nodes of a list of names, or undefined if one of them is a role that moves. */
export function allFixedNodes(names: readonly string[], topology: Topology): string[] | undefined {
  const nodes = names.map((name) => fixedNodes(name, topology));
  return nodes.every((some) => some !== undefined) ? nodes.flat() : undefined;
}

function targetOf(names: readonly string[], topology: Topology): NodeTarget {
  return allFixedNodes(names, topology) ?? { select: names.join() };
}

/**
 * Returns the fields that say to which nodes or messages a fault with an `action` applies.
 * @param addsClients true if the run adds clients that `topology` does not list
 */
export function targetFields(
  fault: RejectableFault,
  topology: Topology,
  addsClients: boolean = false,
): object {
  const { kind, target, reject } = fault;
  if (target === undefined) return {};
  const { form } = faultOptions[kind];
  if (form === 'FROM:TO') return endsOfCut(fault, topology, addsClients);
  if (form === '[WHO=]AMOUNT') return { between: [targetOf(target, topology)] };
  const nodes = allFixedNodes(target, topology) ?? topology.servers;
  const sharing = nodes.find((id) => topology.sharingDisks.includes(id));
  if (kind === 'diskError' && sharing !== undefined) {
    const { ownDisksParam } = topology;
    const [crash, set] =
      fault.prefix === '' ? ['crash it', 'the parameter'] : [`use --crash ${sharing}`, '--set'];
    reject(
      `${sharing} shares its disk with other nodes, and an error would restart them too; ` +
        (ownDisksParam === undefined
          ? `${crash} instead`
          : `give each node its own disk with ${set} ${ownDisksParam}`),
    );
  }
  return { node: targetOf(target, topology) };
}

function endsOfCut(
  { who, target, reject }: RejectableFault,
  topology: Topology,
  addsClients: boolean,
): object {
  const [from, to] = [who!, target!];
  if (isAcross(from) && isAcross(to)) reject('name the nodes of one side, as in all:leader');
  const end = (names: readonly string[], opposite: readonly string[]): NodeTarget | undefined => {
    if (!isAcross(names)) return targetOf(names, topology);
    const inside = allFixedNodes(opposite, topology);
    const { servers, others } = topology;
    if (addsClients && servers.every((id) => (inside ?? servers.slice(0, 1)).includes(id))) {
      // Only a side without a target covers nodes that do not exist yet.
      if (servers.length + others.length === 1 && opposite.length === 1) return undefined;
      reject('"all" would miss the clients that are added later; name the nodes of both sides');
    }
    rejectWithoutOtherSide(opposite, topology, reject);
    return inside ? otherSide(inside, topology) : { select: otherSideSelector(opposite.join()) };
  };
  const isLoop = from.join() === to.join() && allFixedNodes(from, topology)?.length === 1;
  if (isLoop) reject('name two different nodes, as in s0:s1');
  return { from: end(from, to), to: end(to, from) };
}

/** Rejects a list of names from which a partition could separate no node. */
export function rejectWithoutOtherSide(
  names: readonly string[],
  topology: Topology,
  reject: RejectableFault['reject'],
): void {
  const nodes = names.flatMap((name) => fixedNodes(name, topology) ?? []);
  const smallest = nodes.length > 0 ? nodes : topology.servers.slice(0, 1);
  if (otherSide(smallest, topology).length === 0)
    reject('no node is left on the other side; name fewer nodes');
}
