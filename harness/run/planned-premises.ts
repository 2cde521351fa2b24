/** Finds the premises in a plan, by comparing the plans that its scenario draws for many seeds. */
import { isDrawn } from '../../sim/faults/draw/drawn.ts';
import { profileByName } from '../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import { entriesOf, entryName, type PlanEntry, type Premises } from '../define/premises.ts';
import type { Scenario } from '../define/scenario.ts';
import { AIMED } from '../define/searched-faults.ts';
import { makePlan, type PlanOverrides } from './make-plan.ts';

/** A fault that this many seeds have is taken to be in the plan of every seed. */
const SEEDS = 20;

/** The profile of one seed's plan, and the entries that its author may have fixed. */
interface Sample {
  readonly profile: string;
  readonly entries: readonly PlanEntry[];
}

/** The samples, by the scenario's `plan` function and the overrides. */
const knownSamples = new WeakMap<object, Map<string, Sample[]>>();

/**
 * Returns the entries that every seed's plan has, even if their times or nodes vary. They are
 * recognized by their names. If the names vary too, as many entries of a kind are premises as every
 * seed has.
 * @param faults the faults that a test has put in place of the scenario's own
 */
export function plannedPremises(
  scenario: Scenario,
  plan: Plan,
  faults?: Plan['faults'],
): Omit<Premises, 'hasReference'> {
  const drawn = samplesOf(scenario, { params: plan.params, faults });
  const samples = drawn.map(({ entries }) => entries);
  const isIn = (entries: readonly PlanEntry[], entry: PlanEntry): boolean =>
    entries.some((other) => entryName(other) === entryName(entry));
  const isInAll = (entry: PlanEntry): boolean => samples.every((sample) => isIn(sample, entry));
  const own = entriesOf(plan).filter(mayBeFixed);
  const premises = own.filter(isInAll);
  for (const entry of own.filter((one) => !isInAll(one))) {
    const countIn = (entries: readonly PlanEntry[]): number =>
      entries.filter((other) => kindOf(other) === kindOf(entry)).length;
    if (countIn(premises) < Math.min(...samples.map(countIn))) premises.push(entry);
  }
  const missing = samples[0]?.filter((entry) => isInAll(entry) && !isIn(own, entry)) ?? [];
  const { steady } = profileByName(plan.profile);
  return {
    names: premises.map(entryName),
    missing: missing.map(entryName),
    hasOwnProfile: drawn.every(({ profile }) => profile === plan.profile),
    // A built-in scenario has a reference implementation to judge its smaller plans.
    needsProfile:
      scenario.isBuiltIn !== true &&
      ![plan, ...drawn].some(({ profile }) => canBehaveAs(profile, steady)),
  };
}

/** Returns true if every run on a steady network is also possible with a profile. */
function canBehaveAs(name: string, steadyName: string = profileByName(name).steady): boolean {
  const [profile, steady] = [profileByName(name), profileByName(steadyName)];
  return (
    profile.steady === steadyName &&
    profile.callTimeoutMs === steady.callTimeoutMs &&
    profile.latencyUs[0] <= steady.latencyUs[0]
  );
}

function samplesOf(scenario: Scenario, overrides: PlanOverrides): Sample[] {
  const known = knownSamples.get(scenario.plan) ?? new Map<string, Sample[]>();
  knownSamples.set(scenario.plan, known);
  const key = JSON.stringify(overrides);
  if (!known.has(key)) known.set(key, drawSamples(scenario, overrides));
  return known.get(key)!;
}

function drawSamples(scenario: Scenario, overrides: PlanOverrides): Sample[] {
  const samples: Sample[] = [];
  const mayHavePremise = (): boolean =>
    samples.every(({ entries }) => entries.length > 0) ||
    (scenario.isBuiltIn !== true && samples.every(({ profile }) => !canBehaveAs(profile)));
  for (let seed = 1; seed <= SEEDS && mayHavePremise(); seed++) {
    try {
      const plan = makePlan(scenario, String(seed), overrides);
      samples.push({ profile: plan.profile, entries: entriesOf(plan).filter(mayBeFixed) });
    } catch {
      // A stored plan is complete, so it must run even if the generator no longer works.
    }
  }
  return samples;
}

function mayBeFixed(entry: PlanEntry): boolean {
  if ('link' in entry) return true;
  return entry.isOptional !== true && !entry.id.startsWith(AIMED) && !isDrawn(entry);
}

function kindOf(entry: PlanEntry): string {
  return 'kind' in entry ? entry.kind : 'override';
}
