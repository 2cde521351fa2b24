import type { FaultAction, MessageOverride } from '../../../../sim/index.ts';
import { nodesOf, targetsOf } from '../../../../sim/faults/target.ts';
import type { Plan } from '../../../definitions/define/plan.ts';
import { AIMED, type PlanLimiter } from '../../../definitions/define/tolerance.ts';
import { withDeadline } from './durations.ts';
import type { Observer } from './observer.ts';

/** A plan, with what was observed when it ran. */
export interface ObservedPlan {
  readonly plan: Plan;
  readonly seen: Observer;
  readonly tolerance: PlanLimiter;
}

/** Returns the plan with one more fault, or undefined if the protocol does not tolerate it. */
export function withFault(
  { plan, tolerance }: ObservedPlan,
  added: FaultAction | MessageOverride,
): Plan | undefined {
  const longer =
    'kind' in added
      ? { ...plan, faults: [...plan.faults, asPlanned(added, tolerance)] }
      : { ...plan, overrides: [...plan.overrides, added] };
  // A scenario that waits after healing cannot know for how long its messages were delayed.
  return tolerance.allows(longer) ? { ...longer, flushOnHeal: true } : undefined;
}

/** Completes a fault of the search with the fields that its limits and its nodes need. */
export function asPlanned(fault: FaultAction, tolerance: PlanLimiter): FaultAction {
  const named = targetsOf(fault).flatMap(({ target }) => nodesOf(target));
  const isLate = tolerance.limits.nodes.some((one) => one.isLate && named.includes(one.id));
  return { ...withDeadline(fault, tolerance), ...(isLate && { allowsLateNodes: true }) };
}

/** Returns an unused ID for a fault to add. The IDs of a shrunk plan have gaps. */
export function nextFaultId({ faults }: Plan): string {
  const used = faults
    .filter(({ id }) => id.startsWith(AIMED))
    .map(({ id }) => Number.parseInt(id.slice(AIMED.length), 10) || 0);
  return `${AIMED}${Math.max(faults.length, ...used) + 1}`;
}
