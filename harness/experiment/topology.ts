import type { FaultAction, NodeTarget } from '../../sim/index.ts';
import { isConcrete, nodesOf } from '../../sim/faults/target.ts';

/** The nodes that the faults of an experiment can name. */
export interface Topology {
  /** The nodes that random faults choose from. */
  readonly servers: readonly string[];
  /** The remaining nodes of the service, such as MapReduce's coordinator. */
  readonly others: readonly string[];
  readonly clients: readonly string[];
  /** The names of the scenario's selectors, such as `leader`. */
  readonly roles: readonly string[];
  /** The nodes whose crash the protocol or the workload is not designed for. */
  readonly neverCrash: readonly string[];
  /** If set, servers crash one at a time, and need this many ms to recover after a restart. */
  readonly recoveryMs?: number | undefined;
}

/** The ID and the times of a fault action. */
export type Timed = Pick<FaultAction, 'id' | 'atMs' | 'untilMs'>;

/**
 * Returns a fault that separates some nodes from the rest of the service, and from the clients if
 * they are all servers. Returns undefined if no node is left on the other side.
 */
export function partitionOf(
  target: NodeTarget,
  { servers, others, clients }: Topology,
  timed: Timed,
): FaultAction | undefined {
  const service = [...servers, ...others];
  if (!isConcrete(target)) {
    const peers = service.length > 1 ? service : clients;
    return peers.length > 0 ? { ...timed, kind: 'cut', between: [target, peers] } : undefined;
  }
  const inside = nodesOf(target);
  const isAll = servers.every((id) => inside.includes(id));
  const outside = [...service, ...(isAll ? clients : [])].filter((id) => !inside.includes(id));
  return outside.length > 0
    ? { ...timed, kind: 'partition', groups: [inside, outside] }
    : undefined;
}
