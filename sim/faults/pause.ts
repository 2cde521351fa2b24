import type { FaultBase, FaultKind } from './fault-kind.ts';
import { describeTarget, nodesOf, type NodeTarget } from './target.ts';

/**
 * Pauses nodes, as in a long garbage collection. They keep their memory, incoming messages queue
 * up, and timers that expire during the pause fire when it ends.
 */
export interface Pause extends FaultBase {
  readonly kind: 'pause';
  readonly node: NodeTarget;
}

export const pause: FaultKind<Pause> = {
  describe: ({ node }) => `pause ${describeTarget(node)}`,
  start(site, { node }) {
    const machines = nodesOf(node).map((id) => site.machine(id));
    for (const machine of machines) machine.pause();
    return () => {
      for (const machine of machines) machine.resume();
    };
  },
};
