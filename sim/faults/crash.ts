import { flagProblem, type FaultBase, type FaultKind } from './fault-kind.ts';
import { describeTarget, nodesOf, type NodeTarget } from './target.ts';

/** Crashes nodes at `atMs` and restarts them at `untilMs`. Only their disks survive. */
export interface Crash extends FaultBase {
  readonly kind: 'crash';
  readonly node: NodeTarget;
  /** If true, the disk is wiped too, so the node restarts with no state. Default: false. */
  readonly wipe?: boolean | undefined;
}

export const crash: FaultKind<Crash> = {
  problem: ({ wipe }) => flagProblem('wipe', wipe),
  describe: ({ node, wipe }) =>
    `crash ${describeTarget(node)}${wipe === true ? ' and wipe the disk' : ''}`,
  start(site, { node, wipe }) {
    const nodes = nodesOf(node);
    for (const id of nodes) {
      site.holdDown(id);
      if (wipe === true) site.disk(id).wipe();
    }
    return () => {
      for (const id of nodes) site.letUp(id);
    };
  },
};
