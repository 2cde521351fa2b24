/** Loads a scenario file again with a clone's lab sources, so that a replay records them. */
import { resolve } from 'node:path';
import { commandSources } from '../../../common/node-clone.ts';
import type { Implementation } from '../../../definitions/define/implementation.ts';
import type { Scenario } from '../../../definitions/define/scenario.ts';
import type { LoadedFixture } from '../bind-fixture.ts';
import type { UserModules } from '../compile.ts';
import { fromRoot, isHelper } from './node-clone-imports.ts';
import { compile } from './node-compile.ts';
import { LABS } from '../node-checkout.ts';
import { sourcesBeside, userFile } from '../node-user-code.ts';
import { userCodeOf, type UserCode } from '../user-code.ts';

/**
 * Returns undefined unless the command of a clone runs a scenario file that imports a lab. Other
 * runs use the built labs, which need not be bundled.
 * @param scenarioIn returns the scenario of the file, as the fixture runs it
 */
export async function labSourceLoader(
  file: UserCode | undefined,
  isStrict: boolean,
  modules: UserModules,
  scenarioIn: (code: UserCode) => Scenario,
  implementation: Implementation,
): Promise<LoadedFixture['loadReferenceSource']> {
  if (file === undefined || file.usesNode === true || !(await runsLab(file, modules)))
    return undefined;
  return async () => {
    const entry = { file: userFile(file.name) };
    const options = { edit: undefined, isStrict, includesLabs: true };
    const compiled = await compile(entry, file.name, modules, options);
    const code = userCodeOf(compiled, file.name, sourcesBeside(entry.file));
    code.watchVariables?.();
    return {
      mapStack: code.mapStack,
      lowerLayer: undefined,
      files: code.files!()
        .map((one) => fromRoot(resolve(one)))
        .filter((one) => !isHelper(one)),
      evaluate: () => ({ scenario: scenarioIn(code), implementation }),
    };
  };
}

/** Returns a note if a scenario file runs a lab of the clone that a replay cannot record. */
export async function unrecordedLabNote(
  file: UserCode | undefined,
  modules: UserModules,
): Promise<string | undefined> {
  if (file?.usesNode !== true || !(await runsLab(file, modules))) return undefined;
  return (
    `the code and the fields of the labs are left out, because ${file.name} uses a module or a ` +
    'global of Node.js'
  );
}

/** Returns true if a file uses a function of a clone's lab, other than to define an invariant. */
async function runsLab({ faultlabImports = [] }: UserCode, modules: UserModules): Promise<boolean> {
  if (commandSources() === undefined) return false;
  const used = faultlabImports.filter((name) => !name.endsWith('Invariant'));
  for (const lab of LABS) {
    const exported = await modules[`faultlab/${lab}`]!({ code: '', folder: '' });
    if (used.some((name) => typeof (exported as Record<string, unknown>)[name] === 'function'))
      return true;
  }
  return false;
}
