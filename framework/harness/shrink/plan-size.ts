import type { Plan } from '../../definitions/define/plan.ts';
import type { Injected } from '../run/internal/scenario-world.ts';

/** The counts by which shrinking measures a plan and its run. */
export interface PlanSize {
  readonly faults: number;
  readonly clients: number;
  readonly intents: number;
  readonly overrides: number;
  /** Number of faults that the scenario has injected while it ran. Undefined if there were none. */
  readonly scriptedFaults?: number;
  /** Number of steps that the scenario has let shrinking remove. Undefined if there were none. */
  readonly scriptedSteps?: number;
  /** Number of events in the run. */
  readonly events: number;
}

export function planSize(
  plan: Plan,
  { events, injected }: { readonly events: number; readonly injected?: Injected | undefined },
): PlanSize {
  const { faults = [], steps = [] } = injected ?? {};
  return {
    faults: plan.faults.length,
    clients: plan.clients.length,
    intents: countIntents(plan),
    overrides: plan.overrides.length,
    ...(faults.length > 0 && { scriptedFaults: faults.length }),
    ...(steps.length > 0 && { scriptedSteps: steps.length }),
    events,
  };
}

/** Returns the number of operations of all clients. */
export function countIntents({ clients }: Plan): number {
  return clients.reduce((sum, client) => sum + client.intents.length, 0);
}

/** Returns the number of faults and message overrides that a plan lists. */
export function faultsOf({ faults, overrides }: PlanSize): number {
  return faults + overrides;
}

/** Returns true if any count is lower than before. */
export function isSmaller(after: PlanSize, before: PlanSize): boolean {
  const counts = Object.keys(before) as (keyof PlanSize)[];
  return counts.some((count) => (after[count] ?? 0) < before[count]!);
}
