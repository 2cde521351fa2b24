import { operatingSystems } from '../machine/operating-system.ts';
import { scale } from '../random/bits.ts';
import { formatValue, type FaultBase, type FaultKind } from './fault-kind.ts';
import { describeTarget, nodesOf, type NodeTarget } from './target.ts';

/**
 * Resets one TCP connection of each node at `atMs`, as a proxy or a firewall may. Both ends get
 * `ECONNRESET`, and the data in flight may or may not have arrived. The seed picks the connection.
 */
export interface Reset extends FaultBase {
  readonly kind: 'reset';
  readonly node: NodeTarget;
  /** The node at the other end of the connection. Default: any node. */
  readonly peer?: string | undefined;
}

export const reset: FaultKind<Reset> = {
  isAwaited: () => true,
  problem: ({ peer }) =>
    peer === undefined || typeof peer === 'string'
      ? undefined
      : { field: 'peer', why: `expected the name of a node, got ${formatValue(peer)}` },
  describe: ({ node, peer }) =>
    `reset a connection of ${describeTarget(node)}${peer === undefined ? '' : ` to ${peer}`}`,
  start(site, { id, node, peer }) {
    for (const name of nodesOf(node)) {
      const { currentIncarnation: life } = site.machine(name);
      const all = (life && operatingSystems.get(life)?.connections()) ?? [];
      const candidates = all.filter((connection) => connection.peer === (peer ?? connection.peer));
      if (candidates.length === 0) continue;
      const draw = site.streams.once(`fault/${id}/${name}`).uint32();
      candidates[scale(draw, candidates.length)]!.reset();
      site.matched(id);
    }
    return () => {};
  },
};
