/** Names each run of a search by a seed of its own. `1+27` is run 27 of the search of seed 1. */
import type { Plan } from './plan.ts';

const SEARCHED_RUN = /^(.+)\+([1-9]\d*)$/s;

/** Returns the search and the position that a seed names. Undefined for any other seed. */
export function searchedRunOf(seed: string): { search: string; run: number } | undefined {
  const [, search, run] = SEARCHED_RUN.exec(seed) ?? [];
  return search === undefined ? undefined : { search, run: Number(run) };
}

/** Returns the seed that a sweep was given, which is 1 for the run `1+27`. */
export function sweptSeed({ seed }: { readonly seed: string }): string {
  return searchedRunOf(seed)?.search ?? seed;
}

/** Returns the seed of one run of a search. Runs are numbered from 1. */
export function searchedSeed(search: string, run: number): string {
  return `${search}+${run}`;
}

/** Gives a plan of a search the seed of its own run. Its `streamSeed` keeps the run the same. */
export function asSearchedRun(plan: Plan, run: number): Plan {
  return { ...plan, seed: searchedSeed(plan.seed, run), drawnSeed: plan.drawnSeed ?? plan.seed };
}

/** Names a run for a headline. Only its plan file repeats a run that was derived from another. */
export function seedText({ seed, derivation }: Pick<Plan, 'seed' | 'derivation'>): string {
  return derivation === undefined ? `seed ${seed}` : `${derivation} from seed ${seed}`;
}
