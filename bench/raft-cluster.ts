import { packs } from '../scenarios/catalogue.ts';
import type { JsonObject, Plan } from '../harness/define/plan.ts';
import { Registry } from '../harness/define/registry.ts';
import type { RunResult } from '../harness/judge/result.ts';
import type { Scenario } from '../harness/define/scenario.ts';
import { makePlan } from '../harness/run/make-plan.ts';
import { nodeHost } from '../harness/run/node-host.ts';
import { runPlan } from '../harness/run/run-plan.ts';
import { defineScenario } from '../harness/define/scenario.ts';
import { Cluster, raftLayers } from '../scenarios/lab3-raft/cluster.ts';

const registry = new Registry(packs);

const IDLE_SECONDS = 600;

/** Five idle servers. This measures the cost of heartbeats, the digest and the invariants. */
const idle = defineScenario({
  name: 'bench/raft-idle',
  description: 'five servers that nobody asks for anything',
  layers: raftLayers,
  setup: (t) => new Cluster(t, { servers: 5 }),
  run: (t) => t.sleep(IDLE_SECONDS * 1000),
});

/** Five servers at 100 commands per virtual second, including the linearizability check. */
const busy: Scenario = registry.scenario('raft/hour');
const BUSY: JsonObject = { minutes: 1, operationsPerSecond: 100 };

/** A benchmark case. `run` performs one run and throws unless it passes. */
export interface Case {
  readonly name: string;
  run(round: number): Promise<RunResult>;
}

export const clusters: readonly Case[] = [
  { name: '5 servers, idle', run: () => passing(idle, makePlan(idle, '1')) },
  {
    name: '5 servers, 100 commands a second',
    // Use a lossless network and no faults.
    run: () =>
      passing(
        busy,
        makePlan(busy, '1', { params: BUSY, profile: 'lan', disk: 'perfect', faults: [] }),
      ),
  },
];

/** The course's lab 3 tests, with a different seed in each round. */
export const official: readonly Case[] = registry.scenarios
  .filter(({ lab, test }) => lab === 3 && test !== undefined)
  .map((scenario) => ({
    name: scenario.test ?? scenario.name,
    run: (round) => passing(scenario, makePlan(scenario, String(round + 1))),
  }));

async function passing(scenario: Scenario, plan: Plan): Promise<RunResult> {
  const { result } = await runPlan(scenario, plan, { host: nodeHost() });
  if (result.verdict === 'pass') return result;
  throw new Error(`${scenario.name}, seed ${plan.seed}: ${result.verdict}, ${result.reason}`);
}
