import type { World } from '../../../sim/index.ts';
import type { NodeSets, ToleratedFaults } from '../../definitions/define/cluster.ts';
import type { PlannedNode } from '../../definitions/define/auto-faults.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import type { Span } from '../../definitions/define/span.ts';
import type { Tester } from '../../definitions/define/tester.ts';

/** The nodes of one plan, classified by the declaration of its cluster. */
export interface Topology {
  readonly servers: readonly string[];
  /** The remaining nodes of the service, such as MapReduce's coordinator. */
  readonly others: readonly string[];
  readonly clients: readonly string[];
  /** The declared groups. It is empty if all servers form one group. */
  readonly groups: NodeSets;
  readonly fixedRoles: NodeSets;
  /** The label `region` of each node that has one. */
  readonly regions: ReadonlyMap<string, string>;
  /** The names of the roles that move, such as `leader`. */
  readonly roles: readonly string[];
  /** The roles that exist only with other parameters, each with the reason. */
  readonly absentRoles?: ReadonlyMap<string, string> | undefined;
  /** The nodes that the protocol assumes not to crash. */
  readonly neverCrash: readonly string[];
  /** The nodes whose programs cannot be restarted, such as the clients of most workloads. */
  readonly cannotRestart: readonly string[];
  /** The nodes that lose their state in a crash. */
  readonly fragile: readonly string[];
  /** The nodes whose disk is also that of another node. */
  readonly sharingDisks: readonly string[];
  /** The parameter that gives each of them its own disk, if there is one. */
  readonly ownDisksParam?: string | undefined;
  /** The time that must separate two crashes, in ms. Undefined if no node is fragile. */
  readonly recoveryMs?: number | undefined;
  /** The servers that may be away only briefly, and the limit in ms. */
  readonly briefLosses?: { readonly nodes: readonly string[]; readonly maxMs: number } | undefined;
  readonly tolerance?: ToleratedFaults | undefined;
}

/** A run whose scenario has set up its cluster. */
export interface ClusterRun extends Tester<unknown, object> {
  /** The value that the scenario's `setup` returned. */
  readonly cluster: unknown;
  readonly plannedNodes: readonly PlannedNode[];
  readonly topology: Topology;
  /** Stops the simulation, so that the checks can run. */
  finish(): void;
  /** Returns the spans that the run has recorded so far. */
  timeline(): Span[];
}

/**
 * Classifies the nodes that a scenario's `setup` adds for a plan. If the scenario declares no
 * cluster, its servers are the nodes that are neither clients nor entries of the plan.
 */
export function topologyOf(
  scenario: Scenario,
  plan: Plan,
  nodes: readonly PlannedNode[],
  world: Pick<World, 'machine'>,
): Topology {
  const { cluster, selectors, hasCourseDefaults = false, job } = scenario;
  const { params } = plan;
  const entries = new Set(plan.clients.map(({ id }) => id));
  const idsOf = (isMeant: (node: PlannedNode) => boolean): string[] =>
    nodes.filter(isMeant).map(({ id }) => id);
  const declared = cluster?.servers(params) ?? (job && idsOf(({ id }) => job.isWorker(id)));
  const servers = idsOf(
    ({ id, isClient }) => declared?.includes(id) ?? !(isClient || entries.has(id)),
  );
  const clients = idsOf(
    ({ id, isClient }) => cluster?.isClient?.(id) ?? (isClient && (!declared || entries.has(id))),
  );
  const regionOf = (id: string): string | undefined => world.machine(id).labels['region'];
  const byDisk = Map.groupBy(nodes, ({ id }) => world.machine(id).disk);
  const absentRoles = new Map(Object.entries(cluster?.absentRoles?.(params) ?? {}));
  const limits = scenario.crashLimits?.(params);
  const clientsRestart = limits?.clientsRestart ?? !hasCourseDefaults;
  return {
    servers,
    others: idsOf(({ id }) => !servers.includes(id) && !clients.includes(id)),
    clients,
    groups: cluster?.groups?.(params) ?? {},
    fixedRoles: cluster?.fixedRoles?.(params) ?? {},
    regions: new Map(
      idsOf(({ id }) => regionOf(id) !== undefined).map((id) => [id, regionOf(id)!]),
    ),
    roles: Object.keys({ ...cluster?.roles, ...selectors }).filter(
      (role) => !absentRoles.has(role),
    ),
    absentRoles,
    neverCrash: limits?.never ?? [],
    cannotRestart: [...(cluster?.cannotRestart ?? []), ...(clientsRestart ? [] : clients)],
    fragile: limits?.fragile ?? [],
    sharingDisks: idsOf(({ id }) => byDisk.get(world.machine(id).disk)!.length > 1),
    ownDisksParam: cluster?.ownDisksParam,
    recoveryMs: recoveryMsOf(scenario, plan),
    briefLosses: cluster?.briefLosses?.(params),
    tolerance: cluster?.tolerance?.(params),
  };
}

/** Returns the time that must separate two crashes. Undefined if servers keep their state. */
export function recoveryMsOf(scenario: Scenario, { params }: Plan): number | undefined {
  const limits = scenario.crashLimits?.(params);
  return limits !== undefined && limits.fragile.length > 0 ? limits.recoveryMs : undefined;
}

/** Returns the servers of each group. */
export function groupsOf({ groups, servers }: Topology): (readonly string[])[] {
  const declared = Object.values(groups);
  return declared.length > 0 ? declared : [servers];
}

/**
 * Returns the nodes from which a partition separates some others: the rest of the service, and
 * also the clients if no server remains.
 */
export function otherSide(
  inside: readonly string[],
  { servers, others, clients }: Topology,
): string[] {
  const isAll = servers.every((id) => inside.includes(id));
  return [...servers, ...others, ...(isAll ? clients : [])].filter((id) => !inside.includes(id));
}
