/** Keeps the saved plans of the known bugs up to date. */
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { Pack } from '../../framework/pack/pack.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import {
  parseRegression,
  type Regression,
} from '../../framework/definitions/files/regression-file.ts';
import { compareWithSaved } from '../../framework/harness/regression/saved-failure.ts';
import { openPlan } from '../../framework/definitions/define/stored-plan.ts';
import { writeRegression } from '../../framework/report/store/node-regression-file.ts';
import { registry } from '../../scenarios/testing/caught.ts';
import { isReadable } from '../../scenarios/testing/readable-plan.ts';
import { packNamed, runCommand, runOnce } from './refresh-runs.ts';

/** The search for one plan ends after this many seeds, or after it has shrunk this many runs. */
const MAX_SEEDS = 300;
const MAX_SHRINKS = 4;

/** The folder of the plans that stay as their releases have saved them. */
const EARLIER_RELEASES = 'earlier-releases';

const isFrozen = (file: string): boolean => basename(dirname(file)) === EARLIER_RELEASES;

/**
 * Replaces the plan of a regression if it belongs to a selected pack and no longer fails as
 * expected. The expected failure never changes.
 * @returns the problems that need a person
 */
export async function refreshPlan(file: string, selected: readonly Pack[]): Promise<string[]> {
  const saved = parseRegression(readFileSync(file, 'utf8'), file);
  if (!selected.includes(packNamed(saved.plan.scenario)!)) return [];
  if (!(await passesWithoutBug(saved))) return [`the reference implementation fails ${file}`];
  if (isFrozen(file) || (await failsAsExpected(saved))) return [];
  const found = await findAgain(saved);
  if (found === undefined)
    return [`${file} no longer fails as saved, and the search found no small plan that does`];
  writeRegression(file, found);
  return [];
}

/**
 * Saves a regression of an earlier release as a plan of this one, so that it is not old.
 * It must still fail as expected, and the reference implementation must pass it.
 * @returns the problems that need a person
 */
export async function restampPlan(file: string, selected: readonly Pack[]): Promise<string[]> {
  const saved = parseRegression(readFileSync(file, 'utf8'), file);
  const { scenario } = saved.plan;
  if (isFrozen(file) || !selected.includes(packNamed(scenario)!)) return [];
  const { plan, old } = openPlan(registry.scenario(scenario), saved.plan);
  if (old === undefined) return [];
  const restamped = { ...saved, plan };
  if (!(await failsAsExpected(restamped)) || !(await passesWithoutBug(restamped)))
    return [`${file} does not hold with today's behaviour, so save a new plan in its place`];
  writeRegression(file, restamped);
  return [];
}

async function passesWithoutBug({ plan }: Regression): Promise<boolean> {
  return (await runOnce(plan.scenario, { plan })).result.verdict === 'pass';
}

async function failsAsExpected({ plan, expected }: Regression): Promise<boolean> {
  const report = await runOnce(plan.scenario, { plan }, plan.code!.specimen);
  const isSame = compareWithSaved(expected, report.result) === 'same failure';
  return isSame && report.unmatchedOverrides === 0;
}

/** Searches the scenario's seeds for the saved failure, and returns it with a shrunk plan. */
async function findAgain(saved: Regression): Promise<Regression | undefined> {
  const { scenario, code } = saved.plan;
  const bug = code!.specimen!;
  console.log(`Searching ${scenario} for a new plan of ${bug} ...`);
  for (let seed = 1, shrinks = 0; seed <= MAX_SEEDS && shrinks < MAX_SHRINKS; seed++) {
    const { result } = await runOnce(scenario, { seed: String(seed) }, bug);
    if (compareWithSaved(saved.expected, result) !== 'same failure') continue;
    shrinks++;
    const shrunk = await runCommand('shrink', scenario, `--seed=${seed}`, `--bug=${bug}`, '--json');
    if (shrunk.stdout === '') throw new Error(`cannot shrink ${bug}: ${shrunk.stderr}`);
    const { plan } = JSON.parse(shrunk.stdout) as { plan: Plan };
    const found = { ...saved, plan: { ...plan, code: { specimen: bug } } };
    if (isReadable(plan) && (await failsAsExpected(found)) && (await passesWithoutBug(found)))
      return found;
  }
  return undefined;
}
