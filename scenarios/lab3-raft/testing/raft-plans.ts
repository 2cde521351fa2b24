import * as fc from 'fast-check';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { clientIntents, faultActions, plans } from '../../../tools/testing/index.ts';

/** Length of the fault phase, in ms. The phase overlaps the first election and the commands. */
const CHAOS_MS = 2000;
const params = fc.constant({
  servers: 3,
  snapshotEvery: 5,
  warmUpMs: 0,
  chaosMs: CHAOS_MS,
  pumpMs: 100,
});

/**
 * Returns a fast-check generator of `raft/chaos-3` plans with random faults, clients and network.
 */
export function raftPlans(scenario: Scenario): fc.Arbitrary<Plan> {
  return plans(scenario, {
    params,
    // Inject faults only into servers. The clients are part of the test script, not simulated
    // nodes.
    faults: faultActions({ nodes: ['s0', 's1', 's2'], untilMs: CHAOS_MS, most: 8 }),
    clients: clientIntents(fc.record({ op: fc.constant('append'), thinkMs: fc.nat(300) }), {
      clients: 2,
      intents: 8,
    }),
    profile: fc.constantFrom('lan', 'vopr', 'lab-unreliable-long-delays'),
    ties: fc.constantFrom('fifo', 'random'),
  });
}
