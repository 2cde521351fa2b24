import type { Plan } from '../define/plan.ts';

/** The counts by which shrinking measures a plan and its run. */
export interface PlanSize {
  readonly faults: number;
  readonly clients: number;
  readonly intents: number;
  readonly overrides: number;
  /** Number of events in the run. */
  readonly events: number;
}

export function planSize(plan: Plan, events: number): PlanSize {
  return {
    faults: plan.faults.length,
    clients: plan.clients.length,
    intents: countIntents(plan),
    overrides: plan.overrides.length,
    events,
  };
}

/** Returns the number of operations of all clients. */
export function countIntents({ clients }: Plan): number {
  return clients.reduce((sum, client) => sum + client.intents.length, 0);
}
