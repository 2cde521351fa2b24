import type { FixtureOptions } from '../../options/fixture-options.ts';

/** Adds the search that a sweep makes if the user has not passed `--faults`. */
export function withDefaultSearch(options: FixtureOptions): FixtureOptions {
  return { ...options, faults: 'auto', isSearchUnasked: true };
}
