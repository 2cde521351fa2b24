import { partProblem } from '../../definitions/define/needed.ts';
import type { Pack } from '../../pack/pack.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import { invariantsAdvice } from '../../definitions/define/add-invariants.ts';
import type { UserCode } from './user-code.ts';
import { UserCodeError } from '../../common/user-code-error.ts';

export function isScenario(value: unknown): value is Scenario {
  const { name, setup, plan } = (value ?? {}) as Partial<Scenario>;
  return typeof name === 'string' && typeof setup === 'function' && typeof plan === 'function';
}

/**
 * Returns the scenario of a file: the export with the wanted name, or else the default export, or
 * else the only scenario that it exports.
 * @throws UserCodeError if there is no such export
 */
export function scenarioOf(code: UserCode, wanted?: string): Scenario {
  const { name: path } = code;
  const exported = code.load();
  const main = exported['default'] as Partial<Pack> | undefined;
  const all = [main, ...Object.values(exported)].filter(isScenario);
  const named = all.find(({ name }) => name === wanted);
  if (named === undefined && Array.isArray(main?.bugs)) {
    const [{ name } = { name: 'NAME' }] = main.scenarios ?? [];
    throw new UserCodeError(
      `${path} exports a pack, not a single scenario. Name a scenario and load the pack: ` +
        `${name} --pack ${path}`,
    );
  }
  const scenario = named ?? (isScenario(main) || all.length === 1 ? all[0] : undefined);
  if (scenario === undefined) {
    const what = wanted === undefined ? '' : `the scenario "${wanted}" does not exist; `;
    throw new UserCodeError(
      `${path}: ${what}expected a default export made by defineScenario({...})` +
        invariantsAdvice(path, exported),
    );
  }
  const problem = partProblem(scenario);
  if (problem !== undefined) throw new UserCodeError(`${path}: ${problem}`);
  return scenario;
}
