import type { Application } from '../../mapreduce/index.ts';
import { PlanError } from '../../sim/index.ts';

/** @throws PlanError if a function of the application is missing or is not a function */
export function checkApplication(application: Partial<Application> | null): void {
  for (const part of ['map', 'reduce', 'combine', 'partition'] as const) {
    const found = typeof application?.[part];
    const isNeeded = part === 'map' || part === 'reduce' || found !== 'undefined';
    if (!isNeeded || found === 'function') continue;
    throw new PlanError(`the application's "${part}" must be a function, but it is ${found}`);
  }
}
