/** Finds the nodes of a scenario, and which of them are servers. */
import type { Host } from '../../sim/index.ts';
import type { PlannedNode } from '../define/auto-faults.ts';
import { ours } from '../define/implementation.ts';
import type { Plan } from '../define/plan.ts';
import type { Scenario } from '../define/scenario.ts';
import { ScenarioTester, type HostPorts } from '../run/scenario-tester.ts';
import { ScenarioWorld } from '../run/scenario-world.ts';
import type { Topology } from './topology.ts';

/** Classifies the nodes that a scenario's `setup` adds for a plan. */
export function topologyOf(
  scenario: Scenario,
  plan: Plan,
  nodes: readonly PlannedNode[] = nodesOf(scenario, plan),
): Topology {
  const { experiment = {}, selectors = {}, isBuiltIn = false, job } = scenario;
  const entries = new Set(plan.clients.map(({ id }) => id));
  const idsOf = (isMeant: (node: PlannedNode) => boolean): string[] =>
    nodes.filter(isMeant).map(({ id }) => id);
  const declared = job ? idsOf(({ id }) => job.isWorker(id)) : experiment.servers?.(plan.params);
  const servers = idsOf(
    ({ id, isClient }) => declared?.includes(id) ?? !(isClient || entries.has(id)),
  );
  const clients = idsOf(({ id, isClient }) => isClient && (!declared || entries.has(id)));
  const limits = scenario.crashLimits?.(plan.params);
  const clientsRestart = limits?.clientsRestart ?? !isBuiltIn;
  return {
    servers,
    others: idsOf(({ id }) => !servers.includes(id) && !clients.includes(id)),
    clients,
    roles: Object.keys(selectors),
    neverCrash: [
      experiment.neverCrash ?? [],
      limits?.never ?? [],
      clientsRestart ? [] : clients,
    ].flat(),
    recoveryMs: recoveryMsOf(scenario, plan),
  };
}

/** Returns the time that must separate two crashes. Undefined if servers keep their state. */
export function recoveryMsOf(scenario: Scenario, { params }: Plan): number | undefined {
  const limits = scenario.crashLimits?.(params);
  return limits !== undefined && limits.fragile.length > 0 ? limits.recoveryMs : undefined;
}

const nothing = (): undefined => undefined;

/** The services of a world that is set up, but never runs. */
const IDLE_HOST: Host & HostPorts = {
  drain: nothing,
  yield: nothing,
  runStarts: () => Promise.resolve(),
  runEnds: nothing,
  heapBytes: nothing,
  retainedBytes: nothing,
  readInput: () => '',
  isPictured: false,
  maxEvents: 0,
  maxMs: 0,
};

function nodesOf(scenario: Scenario, plan: Plan): readonly PlannedNode[] {
  const world = new ScenarioWorld(plan, { host: IDLE_HOST });
  const tester = new ScenarioTester(scenario, plan, world, ours, IDLE_HOST);
  tester.begin();
  return tester.plannedNodes;
}
