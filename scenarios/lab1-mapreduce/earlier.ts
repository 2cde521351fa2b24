/** Keeps the behaviour of the reference coordinator for stored plans. */
import type { Plan } from '../../framework/harness/define/plan.ts';
import { predates } from '../../framework/harness/define/upgrade.ts';
import {
  coordinatorOf,
  coordinatorRules,
  makeCoordinator,
  type MakeCoordinator,
} from '../../mapreduce/index.ts';

/** Returns the coordinator with which a plan was made. */
export function plannedCoordinator(plan: Plan, make: MakeCoordinator): MakeCoordinator {
  const isEarlier = make === makeCoordinator && predates(plan, 'a coordinator reuses no number');
  return isEarlier ? coordinatorOf(coordinatorRules, () => 0) : make;
}
