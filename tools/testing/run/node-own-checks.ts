/** Finds the checks that a test has added to a scenario, without which a replay would pass. */
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { identityOf } from '../../../framework/definitions/judge/result.ts';
import { fromHere } from '../../../framework/loader/load/node-code-paths.ts';
import { isTestFile } from '../../../framework/loader/load/node-moved-scenario.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import { loadUserInvariants } from '../../../framework/loader/user-code/node-user-invariants.ts';
import type { LabInvariant } from '../../../sim/index.ts';
import type { CodeUnderTest } from '../code/node-code-under-test.ts';
import { loadCode } from '../code/node-loader.ts';
import { fileOfFunction, isLoadable } from './node-locate-code.ts';
import { isAbandoned } from './node-repeat.ts';
import { runInTest } from './node-run-plan.ts';

/** The file that exports an invariant, and all its invariants. */
type Exporter = { readonly file: string; readonly all: readonly LabInvariant[] } | undefined;

const exporters = new WeakMap<LabInvariant, Promise<Exporter>>();

/**
 * Returns the file that exports the invariant which a plan has violated, and the invariants of that
 * file which the scenario lacks. Returns undefined if the command cannot load that invariant.
 */
export async function locateInvariant(
  scenario: Scenario,
  run: Run,
  code: CodeUnderTest & { readonly isDriven?: boolean },
): Promise<{ readonly file: string; readonly unused: readonly string[] } | undefined> {
  const { labInvariants = [] } = scenario;
  const invariant = labInvariants.find(({ name }) => name === run.plan.invariant);
  if (invariant === undefined) return undefined;
  const found = await exporters.getOrInsertComputed(invariant, () => exporterOf(invariant));
  const namesake = found?.all.find(({ name }) => name === invariant.name);
  if (found === undefined || namesake === undefined) return undefined;
  // A test may have built its invariant with a function of that file, but with other arguments.
  // The calls of `withCluster` are replayed by the lab's scenario of the same name.
  const base = code.isDriven ? (await loadCode({ scenario: scenario.name })).scenario : scenario;
  if (!(await failsAlike({ ...base, labInvariants: [namesake] }, run, code))) return undefined;
  const isUnused = (name: string): boolean => !labInvariants.some((one) => one.name === name);
  return { file: found.file, unused: found.all.map(({ name }) => name).filter(isUnused) };
}

async function exporterOf({ check }: LabInvariant): Promise<Exporter> {
  const file = fileOfFunction(check);
  if (!isLoadable(file) || isTestFile(file)) return undefined;
  const { userModules } = await import('../../../scenarios/node-user-modules.ts');
  const loaded = await loadUserInvariants(file, userModules).catch(() => undefined);
  return loaded && { file: fromHere(file), all: loaded.invariants };
}

/**
 * Returns true if a test has changed a lab's scenario, and the lab's own scenario does not fail in
 * the same way with this plan.
 */
export async function failsOnlyInCopy(
  scenario: Scenario,
  run: Run,
  code: CodeUnderTest,
): Promise<boolean> {
  const loaded = await loadCode({ scenario: scenario.name }).catch(() => undefined);
  if (loaded === undefined) return true;
  const { labInvariants, ...fields } = scenario;
  const original = { ...loaded.scenario, labInvariants };
  const isChanged = (name: string): boolean =>
    Reflect.get(original, name) !== Reflect.get(scenario, name);
  if (!Object.keys({ ...original, ...fields }).some(isChanged)) return false;
  return !(await failsAlike(original, run, code));
}

/** Returns false if a failed run's plan has another result with this scenario. */
async function failsAlike(
  scenario: Scenario,
  { plan, result }: Run,
  code: CodeUnderTest,
): Promise<boolean> {
  // A run that had to be ended cannot be repeated in this thread.
  if (isAbandoned(result)) return true;
  const again = await runInTest(scenario, plan, { ...code, repeat: false }).catch(() => undefined);
  return again !== undefined && identityOf(again.result) === identityOf(result);
}
