/** Finds the nodes of a plan without running it. */
import type { Host } from '../../../sim/index.ts';
import { ours } from '../../definitions/define/implementation.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import { ScenarioTester, type HostPorts } from './scenario-tester.ts';
import { ScenarioWorld } from './internal/scenario-world.ts';
import { isTimedClient } from '../../definitions/define/follow-faults.ts';
import type { Topology } from '../experiment/topology.ts';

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
  recordsViews: false,
  maxEvents: 0,
  maxMs: 0,
};

/** Sets up a plan's cluster with the reference implementation, and returns its nodes. */
export function plannedTopology(scenario: Scenario, whole: Plan): Topology {
  // The operations of a timed load create no nodes, and are slow to validate.
  const isLoad = scenario.experiment?.startsOnTime === true;
  const clients = whole.clients.map((one) =>
    isLoad && isTimedClient(one) ? { ...one, intents: one.intents.slice(0, 1) } : one,
  );
  const plan = { ...whole, clients };
  const world = new ScenarioWorld(plan, { host: IDLE_HOST });
  const tester = new ScenarioTester(scenario, plan, world, ours, IDLE_HOST);
  tester.begin();
  return tester.topology;
}
