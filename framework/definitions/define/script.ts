import { Streams } from '../../../sim/index.ts';
import type { ClientPlan, Intent } from './plan.ts';
import type { Scenario } from './scenario.ts';

/** The number of plans from which a scenario's operations are learned. */
const SAMPLES = 10;

/** Returns the clients of a few of the scenario's plans. */
function sampleClients(scenario: Scenario, params: unknown): ClientPlan[] {
  return Array.from({ length: SAMPLES }, (_, turn) => {
    const streams = new Streams(String(turn + 1));
    return scenario.plan((name) => streams.stream(name), params, turn).clients;
  }).flat();
}

/** An operation of a scenario, with the clients that perform it. */
export interface ExampleOperation {
  readonly intent: Intent;
  readonly clients: ReadonlySet<string>;
}

/** Returns one example of each operation that the scenario's clients perform. */
export function exampleOperations(scenario: Scenario): ExampleOperation[] {
  const examples = new Map<string, { intent: Intent; clients: Set<string> }>();
  for (const { id, intents } of sampleClients(scenario, scenario.params.parse({}))) {
    for (const intent of intents) {
      if (!examples.has(intent.op)) examples.set(intent.op, { intent, clients: new Set() });
      examples.get(intent.op)!.clients.add(id);
    }
  }
  return [...examples.values()];
}
