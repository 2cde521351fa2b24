import { existsSync } from 'node:fs';
import type { AutoFaults } from '../harness/define/auto-faults.ts';
import type { Plan } from '../harness/define/plan.ts';
import type { Scenario } from '../harness/define/scenario.ts';
import { FileError } from '../harness/files/file-error.ts';
import { readText } from '../harness/files/node-read-text.ts';
import { parsePlanOrRegression } from '../harness/files/regression-file.ts';
import { isAsExpected } from '../harness/judge/result.ts';
import { searchNearby } from '../harness/search/nearby-plans.ts';
import { missingName } from '../harness/search/regression-problem.ts';
import { isRefusal } from '../harness/shrink/trials.ts';
import { quoted } from '../report/shell-word.ts';
import { regressionFiles, writeRegression } from '../report/store/node-regression-file.ts';
import { failureText } from './node-failure-text.ts';
import { loadCode, loadScenario, pathOf } from './node-loader.ts';
import { placesOf } from './node-locate-code.ts';
import { partsOf, runInTest, type CodeUnderTest } from './node-run-plan.ts';
import { runScenario } from './run-scenario.ts';

/** Options of {@link testRegressions}. */
export interface RegressionOptions extends CodeUnderTest {
  /** Scenarios to use instead of loading them from the files that the regressions name. */
  readonly scenarios?: readonly Scenario[] | undefined;
  /**
   * The number of nearby plans to try if a regression passes. Default: 200, or fewer if the runs
   * are long.
   */
  readonly nearby?: number | undefined;
  /** Limits the faults of nearby plans, in addition to the scenario's `autoFaults`. */
  readonly autoFaults?: AutoFaults | undefined;
  /** If true, a nearby plan that fails replaces the saved plan. Default: false. */
  readonly update?: boolean | undefined;
}

/** The number of regressions that passed, and of the nearby plans that passed too. */
export interface RegressionReport {
  readonly regressions: number;
  readonly nearbyPlans: number;
}

/** Thrown by {@link testRegressions} and `testProperty`. The message describes each failure. */
export class PropertyFailed extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'PropertyFailed';
  }
}

/**
 * Runs one saved regression, or all regressions in a folder, with the scenario and the code that
 * each names. A regression counts as fixed only if the plans near it pass too.
 * @throws PropertyFailed if a regression fails, or names a scenario or node that does not exist
 * @throws FileError if there is no regression at `path`, or one cannot be read
 * @example
 * test('regressions', () => testRegressions('regressions'));
 */
export async function testRegressions(
  path: string | URL = 'regressions',
  options: RegressionOptions = {},
): Promise<RegressionReport> {
  const files = regressionFiles(pathOf(path));
  if (files.length === 0) throw new FileError(pathOf(path), 'contains no regression');
  return await replayAll(files, options);
}

/** Like {@link testRegressions}, for one scenario's regressions in a folder that may not exist. */
export async function replayOwn(
  scenario: Scenario,
  folder: string,
  options: RegressionOptions,
): Promise<RegressionReport> {
  const files: string[] = [];
  for (const file of existsSync(folder) ? regressionFiles(folder) : []) {
    const { plan } = parsePlanOrRegression(readText(file), file);
    if (plan.scenario === scenario.name) files.push(file);
    else await rejectOrphan(file, plan, scenario);
  }
  return await replayAll(files, { ...options, scenarios: [scenario] }, true);
}

/**
 * Throws if the scenario of another regression has been renamed or removed, because no test would
 * replay it any more. Of the scenario files that exist, only that of `tested` is loaded.
 */
async function rejectOrphan(file: string, plan: Plan, tested: Scenario): Promise<void> {
  const { scenarioFile } = plan.code ?? {};
  if (scenarioFile === undefined) return;
  if (existsSync(scenarioFile)) {
    if (!placesOf(tested).some((place) => place.scenarioFile === scenarioFile)) return;
    const found = await loadScenario(scenarioFile, plan.scenario).catch(() => undefined);
    if (found?.name === plan.scenario) return;
  }
  throw new PropertyFailed(
    `The regression ${file} cannot run: the scenario "${plan.scenario}" no longer exists in ` +
      `${scenarioFile}. Correct the regression, or delete it.`,
  );
}

async function replayAll(
  files: readonly string[],
  options: RegressionOptions,
  isCodeGiven = partsOf(options).length > 0,
): Promise<RegressionReport> {
  const failures: string[] = [];
  let nearbyPlans = 0;
  for (const file of files) {
    try {
      const { failure, tried = 0 } = await replay(file, options, isCodeGiven);
      if (failure !== undefined) failures.push(failure);
      nearbyPlans += tried;
    } catch (error) {
      if (!isRefusal(error) && (error as Error).name !== 'UnknownNameError') throw error;
      failures.push(`The regression ${file} cannot run: ${(error as Error).message}`);
    }
  }
  if (failures.length > 0) throw new PropertyFailed(failures.join('\n\n'));
  return { regressions: files.length, nearbyPlans };
}

async function replay(
  file: string,
  options: RegressionOptions,
  isCodeGiven: boolean,
): Promise<{ failure?: string; tried?: number }> {
  const { plan, expected } = parsePlanOrRegression(readText(file), file);
  const given = options.scenarios?.find(({ name }) => name === plan.scenario);
  const { impl: _impl, specimen: _bug, ...scenarioCode } = plan.code ?? {};
  const named: Plan = isCodeGiven ? { ...plan, code: scenarioCode } : plan;
  const { scenario, implementation } = await loadCode(named, given);
  const code = isCodeGiven ? options : { ...options, implementation, code: plan.code };
  const run = await runScenario(scenario, plan, code);
  if (!isAsExpected(run.result)) {
    const advice = 'If the protocol need not tolerate its faults, delete the file.';
    return { failure: `The regression ${file} fails. ${advice}\n${failureText(run)}` };
  }
  const problem = missingName(plan, scenario.name, run.nodeIds);
  if (problem !== undefined) return { failure: `The regression ${file} cannot run: ${problem}` };
  if (expected === undefined || run.result.verdict !== 'pass') return {};
  const { tried, found } = await searchNearby({
    plan,
    expected,
    count: options.nearby,
    autoFaults: { ...scenario.autoFaults, ...options.autoFaults },
    nodes: run.nodes,
    run: (nearby) => runInTest(scenario, nearby, code),
  });
  if (found === undefined) return { tried };
  const again = await runScenario(scenario, found.plan, code);
  const { verdict, signature = expected.signature } = again.result;
  if (options.update === true) {
    const saved = { plan: again.plan, expected: { verdict, signature } };
    writeRegression(file, { format: 1, kind: 'regression', ...saved });
  }
  const how = again.isKnownToCommand ? `run "npx faultlab run ${quoted(file)} --update" or ` : '';
  const offer =
    options.update === true
      ? 'The file now holds that plan.'
      : `To save that plan in its place, ${how}pass { update: true }.`;
  const heading = `The regression ${file} passes, but the bug is not fixed: a nearby plan fails.`;
  return { failure: `${heading}\n${offer}\n${failureText(again)}`, tried };
}
