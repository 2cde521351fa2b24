import type { Machine } from '../machine/machine.ts';
import type { FaultBase, FaultKind } from './fault-kind.ts';
import { describeTarget, nodesOf, type NodeTarget } from './target.ts';

/**
 * Pauses nodes, as in a long garbage collection. They keep their memory, incoming messages queue
 * up, and timers that expire during the pause fire when it ends.
 */
export interface Pause extends FaultBase {
  readonly kind: 'pause';
  readonly node: NodeTarget;
  /**
   * True if a user has asked for the pause, and false if a scenario has drawn it. Faultlab sets
   * this field. Messages then also wait for a node whose program has not started, instead of being
   * lost, and a lab must keep working without the node. Default: false.
   */
  readonly isChosen?: boolean | undefined;
}

export const pause: FaultKind<Pause> = {
  describe: ({ node }) => `pause ${describeTarget(node)}`,
  start(site, { id, node, isChosen = false }) {
    const machines = nodesOf(node).map((name) => site.machine(name));
    for (const machine of machines) site.changesIf(id, hasWorkWaiting(machine));
    for (const machine of machines) machine.pause(isChosen);
    return () => {
      for (const machine of machines) machine.resume(isChosen);
    };
  },
};

/** Returns a test of whether a pause that starts now has held up any of a node's work. */
function hasWorkWaiting(machine: Machine): () => boolean {
  const { currentIncarnation: life, hardware, timesAvoided } = machine;
  // A crash discards the waiting events, and work on a CPU is not among them.
  return () =>
    machine.currentIncarnation !== life ||
    hardware !== undefined ||
    (life?.parked.length ?? 0) > 0 ||
    machine.timesAvoided > timesAvoided;
}
