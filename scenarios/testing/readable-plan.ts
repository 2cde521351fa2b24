import type { Plan } from '../../framework/definitions/define/plan.ts';

/** Returns true if a plan is small enough to be saved as the example of a known bug. */
export function isReadable({ faults, overrides }: Plan): boolean {
  return faults.length <= 3 && overrides.length <= 20;
}
