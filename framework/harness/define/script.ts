import { PlanError, profileByName, Streams, type FaultAction } from '../../../sim/index.ts';
import { recordOrigin } from './origin.ts';
import type { ClientPlan, Intent, JsonObject } from './plan.ts';
import type { Scenario } from './scenario.ts';

/** The fixed operations and faults of {@link withScript}. */
export interface Script {
  /** The name of the new scenario. Default: the original name followed by `-script`. */
  readonly name?: string;
  /** The operations of each client, in order. `thinkMs` defaults to 0. */
  readonly clients: Readonly<Record<string, readonly Intent[]>>;
  /** Default: none. */
  readonly faults?: readonly FaultAction[];
}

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

/**
 * Returns a scenario with the nodes and checks of another, whose clients perform the given
 * operations on a steady network. `faultlab list NAME --params` shows a scenario's operations.
 * @throws PlanError that lists the operations, if one is not among them
 * @example
 * withScript(chaos, { clients: { c0: [{ op: 'append', key: 'k0' }, { op: 'get', key: 'k0' }] } });
 */
export function withScript(base: Scenario, { name, clients, faults = [] }: Script): Scenario {
  const examples = exampleOperations(base);
  const complete = (intent: Intent): Intent => {
    const example = examples.find((one) => one.intent.op === intent.op)?.intent;
    if (example !== undefined) return 'thinkMs' in example ? { thinkMs: 0, ...intent } : intent;
    const known = examples.map((one) => JSON.stringify(one.intent)).join(', ') || 'none';
    throw new PlanError(`${base.name} has no operation "${intent.op}". Its operations: ${known}`);
  };
  const scripts = Object.entries(clients).map(
    ([id, intents]) => [id, intents.map(complete)] as const,
  );
  const plan: Scenario['plan'] = (stream, params, turn) => {
    const { network: _, ...drawn } = base.plan(stream, params, turn);
    // Settings can give a client its role, so a new client copies one that has its operation.
    const settingsOf = (id: string, [first]: readonly Intent[]): JsonObject => {
      const alike = drawn.clients.find(({ intents }) => intents.some(({ op }) => op === first?.op));
      return (drawn.clients.find((client) => client.id === id) ?? alike)?.settings ?? {};
    };
    return {
      ...drawn,
      profile: profileByName(drawn.profile).steady,
      faults,
      overrides: [],
      clients: scripts.map(([id, intents]) => ({ id, settings: settingsOf(id, intents), intents })),
    };
  };
  recordOrigin(plan);
  // The original's demands on coverage assume its random faults and its load.
  const coverage = { atLeast: {}, probes: [], isChaos: false, lab: undefined, test: undefined };
  return { ...base, ...coverage, name: name ?? `${base.name}-script`, plan };
}
