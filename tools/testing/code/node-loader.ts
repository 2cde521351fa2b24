/** Gives tests the loader of the `faultlab` command, which bundles code and simulates Node.js. */
import { ours, type Implementation } from '../../../framework/definitions/define/implementation.ts';
import type { PlanCode } from '../../../framework/definitions/define/plan.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { addInvariants } from '../../../framework/definitions/define/add-invariants.ts';
import type { LabInvariant } from '../../../sim/index.ts';
import { builtins } from '../../../framework/loader/user-code/builtins.ts';
import { scenarioOf } from '../../../framework/loader/user-code/exported-scenario.ts';
import { labVariables } from '../../../framework/common/node-clone.ts';
import { loadStatefulLabs } from '../../../framework/loader/user-code/node-stateful-labs.ts';
import { loadUserFolder } from '../../../framework/loader/user-code/node-user-folder.ts';
import {
  loadFixture,
  withWatchGaps,
  type LoadSpec,
} from '../../../framework/loader/load/node-load-fixture.ts';
import { loadUserCode, type UserCode } from '../../../framework/loader/user-code/node-user-code.ts';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import { callerFile } from '../../../framework/nodejs/runtime/call-sites.ts';
import { withinLimits } from './node-hang.ts';
import { findPath } from './node-paths.ts';
import { withRunnerImports } from './node-runner-imports.ts';
import { reportingFiles } from '../test-runner/node-vitest-files.ts';
import { warnOnce } from '../test-runner/node-warning.ts';
import { isFolder } from '../../../framework/loader/user-code/node-source-folder.ts';
import { courseLayers } from '../../../scenarios/lab-components.ts';

/** The file behind each result of `loadImplementation` and `loadScenario`. */
const files = new WeakMap<object, UserCode>();

/** The bundles behind each scenario and implementation that this module has loaded. */
const bundles = new WeakMap<object, readonly UserCode[]>();

/** Returns the file of a value that `loadImplementation` or `loadScenario` has returned. */
export function loadedFileOf(loaded: object): UserCode | undefined {
  return files.get(loaded);
}

/**
 * Returns a scenario with your own invariants, for `testProperty`, `overSeeds` or
 * `runScenario`.
 * @throws UsageError if one is not an invariant, or if two have the same name
 * @example
 * await testProperty(withInvariants(await labScenario('raft/chaos-3'), [commitGrows]));
 */
export function withInvariants<S extends Pick<Scenario, 'labInvariants'>>(
  scenario: S,
  invariants: readonly LabInvariant[],
): S {
  const checked = addInvariants(scenario, invariants);
  const file = files.get(scenario);
  if (file !== undefined) files.set(checked, file);
  return checked;
}

/** Returns the labs of a clone as the code under test, if they have module-level state. */
export async function statefulLabsOf(
  scenario: Scenario,
  hasOtherCode: boolean,
): Promise<Implementation | undefined> {
  if (labVariables().length === 0) return undefined;
  const { userModules } = await import('../../../scenarios/node-user-modules.ts');
  const { code, warnings } = await loadStatefulLabs(scenario, hasOtherCode, userModules);
  for (const warning of warnings) warnOnce(warning);
  if (code !== undefined) files.set(code, code);
  return code;
}

/** Returns the bundles of those values that this module has loaded. */
export function bundlesOf(...values: readonly object[]): UserCode[] {
  return [...new Set(values.flatMap((value) => bundles.get(value) ?? files.get(value) ?? []))];
}

async function loadFile(path: string, layers?: readonly string[]): Promise<UserCode> {
  const { userModules } = await import('../../../scenarios/node-user-modules.ts');
  builtins().retake();
  return await reportingFiles(
    withRunnerImports(() =>
      layers !== undefined && isFolder(path)
        ? loadUserFolder(path, userModules, layers)
        : loadUserCode(path, userModules),
    ),
  );
}

/** @throws UserCodeError if the module's own code loops forever or exhausts memory */
function evaluateWithinLimits<T>(code: UserCode, evaluate: () => T): Promise<T> {
  return withinLimits(
    () => {
      builtins().retake();
      return evaluate();
    },
    ({ message, stack = '' }) => {
      throw new UserCodeError(`${code.name}: ${message}\n${code.mapStack(stack).split('\n')[0]}`);
    },
  );
}

/**
 * Loads a file and its dependencies as the code under test, like `--impl FILE`. Each incarnation of
 * each node evaluates it afresh, and gets simulated timers, clocks, randomness, sockets and files.
 * @param file a URL, or a path relative to the test's project or to the calling file
 * @param scenario if `file` is a folder, only the files with this scenario's layers are loaded.
 *   Default: the files of all five labs
 * @throws UserCodeError if the file cannot be compiled, or throws while it is loaded
 * @example
 * await overSeeds(scenario, { seeds: 50, implementation: await loadImplementation('lock.js') });
 */
export async function loadImplementation(
  file: string | URL,
  scenario?: Pick<Scenario, 'layers'>,
): Promise<Implementation> {
  const layers = scenario === undefined ? courseLayers : Object.keys(scenario.layers);
  const code = await loadFile(findPath(file, callerFile(loadImplementation)), layers);
  await evaluateWithinLimits(code, () => code.load());
  const implementation = { name: code.name, evaluate: () => code.evaluate() };
  files.set(implementation, code);
  return implementation;
}

/**
 * Loads the default export of a scenario file, like `faultlab run FILE`. Unlike a scenario that a
 * test imports, its nodes get simulated globals such as `fetch` and `setTimeout`, and a run does
 * not pass if a node relies on a module-level variable after a crash.
 * @param file a URL, or a path relative to the test's project or to the calling file
 * @param name chooses one of several scenarios that the file exports
 * @throws UserCodeError if the file cannot be loaded, or does not export a scenario
 */
export async function loadScenario(file: string | URL, name?: string): Promise<Scenario> {
  const code = await loadFile(findPath(file, callerFile(loadScenario)));
  code.watchVariables?.();
  const loaded = await evaluateWithinLimits(code, () => scenarioOf(code, name));
  const scenario = withWatchGaps(loaded, [code]);
  if (name !== undefined && scenario.name !== name) {
    throw new UserCodeError(
      `${code.name} has no scenario "${name}"; it defines "${scenario.name}"`,
    );
  }
  files.set(scenario, code);
  return scenario;
}

/** Returns what to load for a plan with this scenario and code. */
export function specOf(
  scenarioName: string,
  { scenarioFile, packs, invariants, impl, reference, specimen, isStrict }: PlanCode,
): LoadSpec {
  return {
    scenario: scenarioFile ?? scenarioName,
    scenarioName,
    packs,
    invariants,
    impl,
    reference,
    bug: specimen,
    isStrict,
  };
}

/**
 * Loads a scenario and its code. The implementation is undefined if it is the reference.
 * @throws UserCodeError, UnknownNameError
 */
export async function loadCode(
  spec: LoadSpec,
): Promise<{ scenario: Scenario; implementation: Implementation | undefined }> {
  const { catalogueFor } = await import('../../../scenarios/node-on-demand.ts');
  const { packs, userModules, loaders = [], packsOfFile } = await catalogueFor(spec);
  builtins().retake();
  const loaded = await withRunnerImports(() =>
    loadFixture(new Registry(packs), spec, userModules, loaders, packsOfFile),
  );
  const { scenario, implementation, underTest, code, remarks } = loaded;
  for (const remark of remarks) warnOnce(remark);
  if (scenario !== spec.scenario)
    bundles.set(
      scenario,
      code.filter((one) => one !== underTest),
    );
  if (underTest !== undefined) bundles.set(implementation, [underTest]);
  return { scenario, implementation: implementation === ours ? undefined : implementation };
}
