import { readFileSync } from 'node:fs';
import { type Implementation, withBug } from '../../framework/definitions/define/implementation.ts';
import type { KnownBug } from '../../framework/definitions/define/known-bug.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { loadUserCode } from '../../framework/loader/user-code/node-user-code.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { userModules } from '../node-catalogue.ts';
import { type Change, withChanges } from '../source-changes.ts';

/** The `grade` command runs this many seeds of a scenario, multiplied by the scenario's weight. */
const GRADED_SEEDS = 10;

/** Loads a file of the package, such as `examples/raft-async.ts`, with changes to its source. */
export function loadChanged(file: string, changes: readonly Change[]): Promise<Implementation> {
  const original = readFileSync(packageFile(file), 'utf8');
  const edit = { file, find: original, replace: withChanges(original, changes) };
  return loadUserCode(packageFile(file), userModules, edit);
}

/** Returns the code with a known bug, which either replaces layers or edits an example. */
export async function loadBug(bug: KnownBug): Promise<Implementation> {
  const { edit } = bug;
  if (edit === undefined) return withBug(bug);
  return await loadUserCode(packageFile(edit.file), userModules, edit);
}

/** Runs the seeds that `grade` runs for a scenario, and returns the check that fails first. */
export async function failedCheck(
  { scenarios, gradedTests }: Pack,
  name: string,
  implementation: Implementation,
): Promise<string | undefined> {
  const scenario = scenarios.find((one) => one.name === name)!;
  const [, , weight] = gradedTests!.find(([one]) => one === name)!;
  for (let seed = 1; seed <= GRADED_SEEDS * weight; seed++) {
    const { result } = await runScenario(scenario, seed, { implementation });
    if (result.verdict !== 'pass') return result.checkTitle ?? result.reason;
  }
  return undefined;
}
