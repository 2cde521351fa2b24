/** Derives the declaration of a system's cluster from its roles, outages and timeouts. */
import { nodesOf } from '../../../sim/faults/target.ts';
import type { Selector } from '../../definitions/define/scenario.ts';
import type {
  ClusterDeclaration,
  NodeSets,
  ToleratedFaults,
} from '../../definitions/define/cluster.ts';
import type { Phases } from '../../definitions/define/phases.ts';
import type { ResolvedSystem } from './cluster.ts';
import type { Cluster } from './definition.ts';
import { excusedBy, type Outage } from './outages.ts';
import { outageGapMs } from './standard-scenarios.ts';
import { areSpare } from './spares.ts';
import { coveredFamilies } from './covered-faults.ts';
import { guessedSize } from '../../harness/experiment/sizes.ts';

/** @param fields the schemas of the scenario's parameters, by name */
export function declaredCluster(
  system: ResolvedSystem,
  fields: object,
): ClusterDeclaration<Phases, Cluster> {
  const nodesByRole = (params: Phases): NodeSets =>
    Object.fromEntries(
      Object.entries(system.roles).map(([name, role]) => [name, role.nodes(params)]),
    );
  return {
    servers: (params) => Object.values(nodesByRole(params)).flat(),
    ...(system.cluster ?? { size: guessedSize(fields) }),
    fixedRoles: (params) => ({ ...nodesByRole(params), ...system.cluster?.fixedRoles?.(params) }),
    roles: Object.fromEntries(
      Object.entries(system.cluster?.roles ?? {}).map(([name, role]) => [name, whileRunning(role)]),
    ),
    tolerance: (params) => toleranceOf(system, params),
    // In a declared outage, the lost servers are also cut off from the clients.
    mayWaitForServer: (t) =>
      !coveredFamilies(system, t).some((one) => one === 'pauses' || one === 'one-way cuts'),
  };
}

/** Restricts a role to running nodes, because an observer remembers a holder that has crashed. */
function whileRunning(role: Selector<Cluster>): Selector<Cluster> {
  return (t, cluster) =>
    nodesOf(role(t, cluster) ?? []).filter(
      (id) => t.world.machine(id).currentIncarnation !== undefined,
    );
}

function toleranceOf(system: ResolvedSystem, params: Phases): ToleratedFaults {
  let outages: readonly Outage[] | undefined;
  return {
    limitMs: params.convergeMs,
    covers: (t) => coveredFamilies(system, t),
    maxLossPpm: 0,
    // The scenario `slow-network` demands progress at an eighth of the shortest timeout.
    maxRoundTripMs: 2 * Math.floor(Math.min(...Object.values(system.timeouts(params))) / 8),
    recoveryMs: outageGapMs(system, params) || undefined,
    // The handouts promise that the clients finish, but not that they take turns.
    mayStarve: true,
    excused(loss) {
      const lost = [...loss.down, ...loss.cutOff];
      if (areSpare(system.cluster?.spares?.(params) ?? [], lost)) return lost;
      return excusedBy((outages ??= system.tolerates?.(params) ?? []), loss);
    },
  };
}
