import { PlanError } from './plan-error.ts';

/** The field of a plan that names each type of profile. */
const FIELDS = { network: 'profile', disk: 'disk', clock: 'clocks', hardware: 'hardware' } as const;

/**
 * Looks up a profile by name.
 * @param what the type of profile for the error message, such as `disk`
 * @throws PlanError that lists the valid names, if the name is unknown
 */
export function byName<T>(
  what: keyof typeof FIELDS,
  profiles: ReadonlyMap<string, T>,
  name: string,
): T {
  const profile = profiles.get(name);
  if (profile !== undefined) return profile;
  throw new PlanError(
    `unknown ${what} profile "${name}"; use one of: ${[...profiles.keys()].join(', ')}`,
    FIELDS[what],
  );
}
