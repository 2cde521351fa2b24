import { PlanError } from './plan-error.ts';

/**
 * Looks up a profile by name.
 * @param what the type of profile for the error message, such as `disk`
 * @throws PlanError that lists the valid names, if the name is unknown
 */
export function byName<T>(what: string, profiles: ReadonlyMap<string, T>, name: string): T {
  const profile = profiles.get(name);
  if (profile !== undefined) return profile;
  throw new PlanError(
    `unknown ${what} profile "${name}"; use one of: ${[...profiles.keys()].join(', ')}`,
  );
}
