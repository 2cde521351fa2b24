import type { FaultAction, MessageOverride } from '../../../../sim/index.ts';
import type { ClientPlan, Intent, Plan } from '../../../definitions/define/plan.ts';

/** Helpers that return a copy of a plan with one item changed. IDs are preserved. */

export function withFault(plan: Plan, i: number, change: Partial<FaultAction>): Plan {
  const action = { ...plan.faults[i], ...change } as FaultAction;
  return { ...plan, faults: plan.faults.with(i, action) };
}

export function withClient(plan: Plan, i: number, change: Partial<ClientPlan>): Plan {
  const client = { ...(plan.clients[i] as ClientPlan), ...change };
  return { ...plan, clients: plan.clients.with(i, client) };
}

export function withIntent(plan: Plan, i: number, at: number, change: Partial<Intent>): Plan {
  const { intents } = plan.clients[i] as ClientPlan;
  const intent = { ...intents[at], ...change } as Intent;
  return withClient(plan, i, { intents: intents.with(at, intent) });
}

export function withOverride(plan: Plan, i: number, change: Partial<MessageOverride>): Plan {
  const override = { ...(plan.overrides[i] as MessageOverride), ...change };
  return { ...plan, overrides: plan.overrides.with(i, override) };
}

/** Returns a plan that also leaves out the script's faults or steps with these names. */
export function skipping(plan: Plan, names: readonly string[] = []): Plan {
  return names.length === 0 ? plan : { ...plan, skipped: [...(plan.skipped ?? []), ...names] };
}

/**
 * The time that a removed operation is assumed to have taken, in ms. It is one round trip on a
 * network without jitter or loss.
 */
const OPERATION_MS = 1;

/** The position of an operation in a plan. */
interface IntentPlace {
  readonly client: number;
  readonly at: number;
}

/** Lists all operations: every client's first one, then every client's second one, and so on. */
export function intentPlaces({ clients }: Plan): IntentPlace[] {
  return clients
    .flatMap(({ intents }, client) => intents.map((_, at) => ({ client, at })))
    .toSorted((a, b) => a.at - b.at || a.client - b.client);
}

/**
 * Removes every operation that is not at one of `places`.
 * @param keepsPauses if true, the `thinkMs` of a removed operation is added to that of the client's
 * next one, so that the remaining operations start at about the same time as before
 */
export function withOnlyIntents(
  plan: Plan,
  places: readonly IntentPlace[],
  keepsPauses: boolean = false,
): Plan {
  const kept = new Set(places.map(({ client, at }) => `${client} ${at}`));
  const clients = plan.clients.map((client, i) => {
    let removedMs = 0;
    const intents = client.intents.flatMap((intent, at): Intent[] => {
      const isKept = kept.has(`${i} ${at}`);
      if (!keepsPauses || typeof intent['thinkMs'] !== 'number') return isKept ? [intent] : [];
      const thinkMs = removedMs + intent['thinkMs'];
      removedMs = isKept ? 0 : thinkMs + OPERATION_MS;
      return isKept ? [{ ...intent, thinkMs }] : [];
    });
    return { ...client, intents };
  });
  return { ...plan, clients };
}
