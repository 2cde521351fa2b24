/**
 * A premise is a fault that a scenario's author has fixed. A check may rely on it, as in "an
 * isolated primary rejects writes", so correct code can fail a run that lacks it. The search, the
 * shrinker and the variations of a regression therefore keep every premise as it is.
 */
import { profileByName, type FaultAction, type MessageOverride } from '../../../sim/index.ts';
import type { Plan } from './plan.ts';

/** The premises of one run, as plain data that can cross threads. */
export interface Premises {
  /** The names of the premises, both in the plan and in the script; see {@link entryName}. */
  readonly names: readonly string[];
  /** The premises of the scenario that the plan lacks or skips. */
  readonly missing: readonly string[];
  /** True if the checks hold under any load; see {@link ExperimentSupport.isBenchmarked}. */
  readonly isOpen: boolean;
  /** True if the scenario declares that its checks rely on its faults; see `isScripted`. */
  readonly isScripted: boolean;
  /** True if the scenario itself has chosen the plan's network profile. */
  readonly hasOwnProfile: boolean;
  /** True if the steady network is faster, or times out sooner, than all the scenario's own. */
  readonly needsProfile: boolean;
  /** True if a reference implementation can show that a check relies on what a plan lacks. */
  readonly hasReference: boolean;
}

/** A fault or a message override of a plan. */
export type PlanEntry = FaultAction | MessageOverride;

export function entriesOf({ faults, overrides }: Pick<Plan, 'faults' | 'overrides'>): PlanEntry[] {
  return [...faults, ...overrides];
}

/** Returns a fault's ID, or the message that an override applies to. */
export function entryName(entry: PlanEntry): string {
  return 'kind' in entry ? entry.id : `${entry.link} ${entry.type} #${entry.n}`;
}

/** Returns true if a derived plan must keep this entry, or the script's fault with this ID. */
export function isPremise(
  entry: PlanEntry | string,
  premises: Pick<Premises, 'names'> | undefined,
): boolean {
  return premises?.names.includes(typeof entry === 'string' ? entry : entryName(entry)) === true;
}

/** Returns the plan without the faults and overrides that Faultlab may remove. */
export function withOnlyPremises(plan: Plan, premises: Premises | undefined): Plan {
  const isKept = (entry: PlanEntry): boolean => isPremise(entry, premises);
  if (entriesOf(plan).every(isKept)) return plan;
  return { ...plan, faults: plan.faults.filter(isKept), overrides: plan.overrides.filter(isKept) };
}

/** Returns the network without randomness that may replace a plan's own, or else its own. */
export function simplestProfile(
  { profile }: Plan,
  premises: Pick<Premises, 'needsProfile'> | undefined,
): string {
  return premises?.needsProfile === true ? profile : profileByName(profile).steady;
}

/** Returns the names of the premises that a derived plan has removed, changed or skipped. */
export function brokenPremises(
  derived: Plan,
  original: Plan,
  premises: Premises | undefined,
): string[] {
  const premisesIn = (plan: Plan): PlanEntry[] => entriesOf(withOnlyPremises(plan, premises));
  const kept = new Set(premisesIn(derived).map((entry) => JSON.stringify(entry)));
  const changed = premisesIn(original).filter((entry) => !kept.has(JSON.stringify(entry)));
  const skipped = derived.skipped?.filter((name) => isPremise(name, premises)) ?? [];
  const isOtherNetwork = derived.profile !== original.profile;
  const network = premises?.needsProfile === true && isOtherNetwork ? [original.profile] : [];
  return [...changed.map(entryName), ...skipped, ...network];
}
