/** Decides which of several scenarios with the same name a regression belongs to. */
import { existsSync, realpathSync } from 'node:fs';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { Regression } from '../../../framework/definitions/files/regression-file.ts';
import {
  fromHere,
  movedScenarioFile,
  savedPath,
} from '../../../framework/loader/load/node-code-paths.ts';
import { definesScenario } from '../../../framework/loader/load/node-moved-scenario.ts';
import { loadCode, loadedFileOf, specOf } from '../code/node-loader.ts';
import { originFilesOf } from '../code/node-origin.ts';
import { warnOnce } from '../test-runner/node-warning.ts';

type Saved = Pick<Regression, 'plan' | 'test'>;

/** Returns a scenario's own file, followed by those that took part in its definition. */
export function filesOf(scenario: Scenario): string[] {
  const files = [loadedFileOf(scenario)?.name ?? [], originFilesOf(scenario)].flat();
  return files.filter((file) => existsSync(file)).map((file) => realpathSync(file));
}

/** Returns true if the file that a regression names is one of a scenario's files. */
export function namesFileOf(scenario: Scenario, file: string, saved: Saved): boolean {
  const path = recordedPath(file, saved);
  return path !== undefined && existsSync(path) && filesOf(scenario).includes(realpathSync(path));
}

/**
 * Returns the file of another scenario that has the name of `scenario`, if the regression is that
 * scenario's. Returns undefined if the regression belongs to `scenario`, or does not name a file.
 * @throws FileError if the file that the regression names is gone, and several could replace it
 */
export async function otherOwner(
  scenario: Scenario,
  file: string,
  saved: Saved,
): Promise<string | undefined> {
  const path = recordedPath(file, saved);
  const own = filesOf(scenario);
  if (path === undefined || own.length === 0 || namesFileOf(scenario, file, saved))
    return undefined;
  if (definesScenario(path, scenario.name)) return fromHere(path);
  const isInTest = saved.plan.code?.scenarioFile === undefined;
  const exported = isInTest ? undefined : await scenarioIn(path, scenario.name);
  if (exported === undefined) {
    movedScenarioFile(scenario.name, path, file, { own, isInTest, warn: warnOnce });
    return undefined;
  }
  // The file may only export the tested scenario again.
  return own.includes(filesOf(exported).at(-1) ?? '') ? undefined : fromHere(path);
}

/** Returns the scenario with this name that a file exports, if there is one. */
export async function scenarioIn(
  scenarioFile: string,
  name: string,
): Promise<Scenario | undefined> {
  if (!existsSync(scenarioFile)) return undefined;
  const found = await loadCode(specOf(name, { scenarioFile })).catch(() => undefined);
  return found?.scenario.name === name ? found.scenario : undefined;
}

function recordedPath(file: string, { plan, test }: Saved): string | undefined {
  const recorded = plan.code?.scenarioFile ?? test?.file;
  return recorded && savedPath(recorded, file);
}
