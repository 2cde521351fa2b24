/** Finds the nodes of a plan without running it. */
import type { Host } from '../../../sim/index.ts';
import { ours } from '../define/implementation.ts';
import type { Plan } from '../define/plan.ts';
import type { Scenario } from '../define/scenario.ts';
import { ScenarioTester, type HostPorts } from '../run/scenario-tester.ts';
import { ScenarioWorld } from '../run/scenario-world.ts';
import type { Topology } from './topology.ts';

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

/** Sets up a plan's cluster with the reference implementation, and returns its nodes. */
export function plannedTopology(scenario: Scenario, plan: Plan): Topology {
  const world = new ScenarioWorld(plan, { host: IDLE_HOST });
  const tester = new ScenarioTester(scenario, plan, world, ours, IDLE_HOST);
  tester.begin();
  return tester.topology;
}
