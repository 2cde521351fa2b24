/** Finds the premises in a plan, by comparing the plans that its scenario draws for many seeds. */
import { isDrawn } from '../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import { entriesOf, entryName, type PlanEntry, type Premises } from '../define/premises.ts';
import type { Scenario } from '../define/scenario.ts';
import { AIMED } from '../define/searched-faults.ts';
import { makePlan, type PlanOverrides } from './make-plan.ts';

/** A fault that this many seeds have is taken to be in the plan of every seed. */
const SEEDS = 20;

/** The fixed entries of each sampled plan, by the scenario's `plan` function and the overrides. */
const knownSamples = new WeakMap<object, Map<string, PlanEntry[][]>>();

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
  const samples = samplesOf(scenario, { params: plan.params, faults });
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
  return { names: premises.map(entryName), missing: missing.map(entryName) };
}

function samplesOf(scenario: Scenario, overrides: PlanOverrides): PlanEntry[][] {
  const known = knownSamples.get(scenario.plan) ?? new Map<string, PlanEntry[][]>();
  knownSamples.set(scenario.plan, known);
  const key = JSON.stringify(overrides);
  if (!known.has(key)) known.set(key, drawSamples(scenario, overrides));
  return known.get(key)!;
}

function drawSamples(scenario: Scenario, overrides: PlanOverrides): PlanEntry[][] {
  const samples: PlanEntry[][] = [];
  for (let seed = 1; seed <= SEEDS && samples.at(-1)?.length !== 0; seed++) {
    try {
      samples.push(entriesOf(makePlan(scenario, String(seed), overrides)).filter(mayBeFixed));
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
