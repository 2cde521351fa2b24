/**
 * A user's time limits: `--max-wait`, and the invariants that read a time. The user has chosen them
 * for one cluster and its faults, so correct code may exceed them in a changed plan.
 */
import type { Plan } from '../define/plan.ts';
import type { RunResult } from './result.ts';
import { WAIT_CHECK } from './wait.ts';

type Result = Pick<RunResult, 'check' | 'timedInvariants'>;

export function exceedsTimeLimit({ check = '', timedInvariants = [] }: Result): boolean {
  return check === WAIT_CHECK || timedInvariants.includes(check);
}

/** Removes the time limits that a run has shown. Returns the plan itself if it has none. */
export function withoutTimeLimits(plan: Plan, { timedInvariants: timed }: Result = {}): Plan {
  const { maxWaitMs, ...unlimited } = plan;
  if (timed === undefined) return maxWaitMs === undefined ? plan : unlimited;
  const { invariant, unusedInvariants = [], ...rest } = unlimited;
  return {
    ...rest,
    ...(invariant !== undefined && !timed.includes(invariant) && { invariant }),
    unusedInvariants: [...unusedInvariants, ...timed],
  };
}
