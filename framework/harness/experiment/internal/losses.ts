/** Describes the nodes that a cluster has lost, and says if their loss excuses the service. */
import { nodesOf } from '../../../../sim/faults/target.ts';
import type { ProgressEffect } from '../fault-effects.ts';
import { survivorsOf, type Survivors } from '../survivors.ts';
import type { Topology } from '../topology.ts';

/** A condition in which a service need not work. */
export interface Excuse {
  /** Says what was wrong, as in `3 of 5 servers were down`. */
  readonly text: string;
  /** Completes the sentence "The service does not promise progress ...". */
  readonly unpromised: string;
}

/** A lost node, with a state such as `down`. */
type NodeState = readonly [node: string, state: string];

/** With more lost nodes than this, a description only counts them. */
const MAX_NAMED_NODES = 6;

/** Returns the state of each lost node. @param effects those of the faults that took the nodes */
export function statesOf(
  { down, cutOff, paused, healthy }: Survivors,
  effects: readonly ProgressEffect[],
  topology: Topology,
): NodeState[] {
  if (down.length + cutOff.length === 0) return [];
  const plain = survivorsOf(
    effects.flatMap(({ like, state }) => (state === undefined ? (like ?? []) : [])),
    topology,
  );
  const stateWhenDown = (id: string): string | undefined =>
    effects.find(({ like }) => like?.kind === 'crash' && nodesOf(like.node).includes(id))?.state;
  const stateWhenCut = effects.find(({ like, state }) => like?.kind === 'cut' && state)?.state;
  const isPlainlyCut = (id: string): boolean => healthy.some((peer) => !plain.areLinked(id, peer));
  return [
    ...down.map((id): NodeState => [id, plain.down.includes(id) ? 'down' : stateWhenDown(id)!]),
    ...cutOff
      .filter((id) => !paused.includes(id))
      .map((id): NodeState => [id, isPlainlyCut(id) ? 'cut off' : (stateWhenCut ?? 'cut off')]),
    ...paused.map((id): NodeState => [id, 'paused']),
  ];
}

/** Returns one phrase per state, such as `s0, s1 were down`. */
export function lossTexts(states: readonly NodeState[]): string[] {
  return [...Map.groupBy(states, ([, state]) => state)].map(([state, lost]) => {
    const who =
      lost.length > MAX_NAMED_NODES ? `${lost.length} nodes` : lost.map(([id]) => id).join(', ');
    return `${who} ${lost.length === 1 ? 'was' : 'were'} ${state}`;
  });
}

/**
 * Returns why the service need not work without some nodes, or undefined if it must.
 * @param noun the word for the servers, such as `workers`
 */
export function lossExcuse(
  { excused, isClearCut }: Survivors,
  states: readonly NodeState[],
  { clients, groups, servers }: Topology,
  noun: string,
): Excuse | undefined {
  if (!isClearCut)
    return { text: 'the network was partially partitioned', unpromised: 'on such a network' };
  if (excused !== undefined) {
    if (clients.length === 0 || clients.some((id) => !excused.includes(id))) return undefined;
    return { text: 'no client could reach the service', unpromised: 'to such clients' };
  }
  const named = Object.entries(groups).map(([name, nodes]) => [` of ${name}`, nodes] as const);
  for (const [suffix, nodes] of named.length > 1
    ? named
    : [['', named[0]?.[1] ?? servers] as const]) {
    const lost = states.filter(([id]) => nodes.includes(id));
    if (lost.length < 2 || 2 * lost.length < nodes.length) continue;
    const how = [...new Set(lost.map(([, state]) => state))].join(' or ');
    return {
      text: `${lost.length} of ${nodes.length} ${noun}${suffix} were ${how}`,
      unpromised: `without that many ${noun}`,
    };
  }
  const unpromised = `without ${states.length === 1 ? 'that node' : 'all of these nodes'}`;
  return { text: lossTexts(states).join(' and '), unpromised };
}
