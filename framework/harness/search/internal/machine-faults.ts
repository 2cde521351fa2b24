/** The faults with which the search disturbs one node. All strategies share them. */
import type { FaultAction } from '../../../../sim/index.ts';
import { GRACE_MS } from '../../../definitions/define/searched-faults.ts';
import type { NodeEffect } from './observer.ts';
import type { Stage } from './stage.ts';

/** Adds a fault of about `ms` to a node. Returns undefined if that is not possible. */
export type Start = (
  stage: Stage,
  victim: Pick<NodeEffect, 'node' | 'write'> & Partial<Pick<NodeEffect, 'peer'>>,
  ms: number,
) => FaultAction | undefined;

/** @param thirds the chance, in thirds, that another server ends up on the node's side */
function partitioning(thirds: number): Start {
  return (stage, { node }, ms) => {
    const { random, servers, clients } = stage;
    const inside = servers.filter((id) => id === node || random.chance(thirds, 3));
    const outside = servers.filter((id) => !inside.includes(id));
    // Clients that are in no group reach both sides.
    if (clients.includes(node) || outside.length === 0 || random.chance(1, 3)) {
      for (const id of clients) (id === node || random.chance(1, 2) ? inside : outside).push(id);
    }
    if (outside.length === 0) return undefined;
    return stage.add({ kind: 'partition', groups: [inside, outside] }, ms, true);
  };
}

/** Cuts or clogs one direction of the links between the node and some of its peers. */
function blocking(kind: 'cut' | 'clog'): Start {
  return (stage, { node }, ms) => {
    const { random, servers, clients } = stage;
    const others = [...servers, ...(servers.length > 1 ? [] : clients)].filter((id) => id !== node);
    if (others.length === 0) return undefined;
    const peers = random.shuffle(others).slice(0, random.between(1, others.length));
    const links = random.chance(3, 4) ? { from: node, to: peers } : { from: peers, to: node };
    return stage.add({ kind, ...links }, ms, true);
  };
}

/** Crashes the node after the event, or in the middle of it if the step writes to the disk. */
const crash: Start = (stage, { node, write }, downMs) => {
  const { random } = stage;
  if (write === undefined || random.chance(1, 2)) return stage.add({ kind: 'crash', node }, downMs);
  const when = random.pick(['before', 'after'] as const);
  return stage.add({ kind: 'crash-point', node, ...write, when, downMs }, downMs);
};

/** Restarts the node so quickly that no other node notices. */
const restart: Start = (stage, victim) => crash(stage, victim, stage.random.pick([0.001, 1]));

/** A reset takes no time, but a fault without an end would count as an endless one. */
const RESET_MS = 0.001;

/** Resets the connection that the step has used, or else any connection of the node. */
const reset: Start = (stage, { node, peer }) => {
  const all = stage.connectionsOf(node);
  const used = all.filter((ends) => ends.peer === peer || ends.node === peer);
  if (all.length === 0) return undefined;
  return stage.add(
    { kind: 'reset', ...stage.random.pick(used.length > 0 ? used : all) },
    RESET_MS,
    true,
  );
};

/** Gives a program `ms` to exit, or as long as a program gets that may not be killed. */
const terminate: Start = (stage, { node }, ms) => {
  const within = (graceMs: number): FaultAction | undefined =>
    stage.add({ kind: 'terminate', node, graceMs }, graceMs);
  return (stage.random.chance(2, 3) ? within(ms) : undefined) ?? within(GRACE_MS);
};

export const nodeFaults: Readonly<Record<NodeFault, Start>> = {
  isolate: partitioning(0),
  split: partitioning(1),
  cut: blocking('cut'),
  hold: blocking('clog'),
  crash,
  restart,
  reset,
  terminate,
  halfOpen: (stage, { node }, ms) => stage.add({ kind: 'crash', node, halfOpen: true }, ms),
  pause: (stage, { node }, ms) => stage.add({ kind: 'pause', node }, ms),
  repeat(stage, { node }, ms) {
    const copies = { between: [node], ppm: 1_000_000, laterMs: [0, ms] } as const;
    return stage.add({ kind: 'duplicate', ...copies }, Math.ceil(ms / 8));
  },
  skew(stage, { node }, ms) {
    const offsetMs = stage.random.pick([ms, -ms]);
    return stage.add({ kind: 'clock', node, offsetMs }, ms * stage.random.between(1, 4));
  },
};

export type NodeFault =
  | 'isolate'
  | 'split'
  | 'cut'
  | 'hold'
  | 'crash'
  | 'restart'
  | 'pause'
  | 'repeat'
  | 'skew'
  | 'halfOpen'
  | 'reset'
  | 'terminate';
