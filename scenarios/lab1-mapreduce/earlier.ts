/** Keeps the behaviour of the reference coordinator for stored plans. */
import { keepsEarlier, type PlannedRun } from '../../framework/harness/run/earlier-parts.ts';
import {
  coordinatorOf,
  coordinatorRules,
  makeCoordinator,
  type MakeCoordinator,
} from '../../mapreduce/index.ts';

/** Returns the coordinator with which a plan was made. */
export function plannedCoordinator(t: PlannedRun, make: MakeCoordinator): MakeCoordinator {
  const isEarlier =
    make === makeCoordinator &&
    keepsEarlier(t, 'a coordinator reuses no number', 'numbering of tasks');
  return isEarlier ? coordinatorOf(coordinatorRules, () => 0) : make;
}
