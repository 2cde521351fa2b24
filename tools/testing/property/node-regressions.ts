import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { AutoFaults } from '../../../framework/definitions/define/auto-faults.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import { readText } from '../../../framework/common/node-read-text.ts';
import {
  parsePlanOrRegression,
  type TestSettings,
} from '../../../framework/definitions/files/regression-file.ts';
import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import { checkFixed } from '../../../framework/harness/regression/check-fixed.ts';
import { misfitTexts } from '../../../framework/harness/regression/misfits.ts';
import {
  codeOfPlan,
  movedScenarioFile,
  rejectPlanOfCopy,
  savedPath,
} from '../../../framework/loader/load/node-code-paths.ts';
import { conflictingSetting, isRuledOut } from './ownership.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import { userFile } from '../../../framework/loader/user-code/node-user-code.ts';
import { isRefusal } from '../../../framework/harness/shrink/trial-run.ts';
import { callerFile } from '../../../framework/nodejs/runtime/call-sites.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { updateRegression } from '../../../framework/report/store/node-regression-file.ts';
import { regressionFiles } from '../../../framework/report/store/node-find-regressions.ts';
import { causedBy } from '../run/node-assertion.ts';
import { failureText } from '../run/node-failure-text.ts';
import { loadCode, specOf } from '../code/node-loader.ts';
import { findPath } from '../code/node-paths.ts';
import { namesFileOf, otherOwner, scenarioIn } from './node-regression-owner.ts';
import { isCodeChosen, type CodeUnderTest } from '../code/node-code-under-test.ts';
import { runInTest } from '../run/node-run-plan.ts';
import { runUnchecked, withCommand } from '../run/run-scenario.ts';
import { checkCall } from '../run/node-check-call.ts';
import { awaitedInTest, Stopped } from '../test-runner/node-test-runner.ts';
import { warnOfGaps, warnOnce } from '../test-runner/node-warning.ts';
import { asRegression } from '../../../framework/definitions/judge/excused-demands.ts';

/** Options of {@link testRegressions}. */
export interface RegressionOptions extends CodeUnderTest {
  /** Scenarios to use instead of loading them from the files that the regressions name. */
  readonly scenarios?: readonly Scenario[] | undefined;
  /**
   * The number of nearby plans to try if a regression passes. Default: 200, or fewer if the runs
   * are long.
   */
  readonly nearby?: number | undefined;
  /**
   * Limits the faults of nearby plans. Each key replaces the same key of the scenario's
   * `autoFaults`.
   */
  readonly autoFaults?: AutoFaults | undefined;
  /** If true, a nearby plan that fails replaces the saved plan. Default: false. */
  readonly update?: boolean | undefined;
}

/** The number of regressions that passed, and of the nearby plans that passed too. */
export interface RegressionReport {
  readonly regressions: number;
  readonly nearbyPlans: number;
  /** The regressions that were not replayed, because they have other settings or another file. */
  readonly skipped?: readonly string[];
}

/** Thrown by {@link testRegressions} and `testProperty`. The message describes each failure. */
export class PropertyFailed extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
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
  checkCall('testRegressions', options.scenarios ?? [], options);
  const found = findPath(path, callerFile(testRegressions));
  const files = regressionFiles(found);
  if (files.length === 0) throw new FileError(found, 'contains no regression');
  return await awaitedInTest('testRegressions', options, (inCall) => replayAll(files, inCall));
}

/** Like {@link testRegressions}, for one property test's regressions. No folder needs to exist. */
export async function replayOwn(
  scenario: Scenario,
  folders: readonly string[],
  options: RegressionOptions & TestSettings,
): Promise<RegressionReport> {
  const files: string[] = [];
  const skipped: string[] = [];
  for (const file of folders.filter((folder) => existsSync(folder)).flatMap(regressionFiles)) {
    const saved = parsePlanOrRegression(readText(file), file);
    if (saved.plan.scenario !== scenario.name) {
      await rejectOrphan(file, saved.plan, scenario);
      continue;
    }
    const owner = await otherOwner(scenario, file, saved);
    const conflict =
      (owner && `scenario of ${owner}`) ??
      missingCheck(saved.plan, scenario) ??
      conflictingSetting(saved, scenario, options) ??
      (await conflictingFaults(saved.plan, scenario, options));
    if (conflict === undefined) files.push(file);
    else skipped.push(`${file} (${conflict})`);
  }
  const report = await replayAll(files, { ...options, scenarios: [scenario] }, true);
  return skipped.length === 0 ? report : { ...report, skipped };
}

/** Names the invariant that a plan has violated, if it is that of another test of the scenario. */
function missingCheck({ invariant }: Plan, { labInvariants = [] }: Scenario): string | undefined {
  const isMissing = invariant !== undefined && labInvariants.every((one) => one.name !== invariant);
  return isMissing ? `invariant "${invariant}"` : undefined;
}

async function conflictingFaults(
  plan: Plan,
  scenario: Scenario,
  options: RegressionOptions,
): Promise<string | undefined> {
  if (isDeepStrictEqual({ ...options.autoFaults }, { ...scenario.autoFaults })) return undefined;
  // The limits depend on the nodes, which only a run shows. The replay reports an invalid plan.
  const run = await runInTest(scenario, plan, options).catch(() => undefined);
  return run?.limits && isRuledOut(plan, scenario, run.limits) ? 'autoFaults' : undefined;
}

/**
 * Throws if the scenario of another regression has been renamed or removed, because no test would
 * replay it any more. Of the scenario files that exist, only that of `tested` is loaded.
 */
async function rejectOrphan(file: string, plan: Plan, tested: Scenario): Promise<void> {
  if (plan.code?.scenarioFile === undefined) return;
  const scenarioFile = savedPath(plan.code.scenarioFile, file);
  if (existsSync(userFile(scenarioFile)) && !namesFileOf(tested, file, { plan })) return;
  if ((await scenarioIn(scenarioFile, plan.scenario)) !== undefined) return;
  if (movedScenarioFile(plan.scenario, scenarioFile, file, {}) !== undefined) return;
  throw new PropertyFailed(
    `The regression ${file} cannot run: the scenario "${plan.scenario}" no longer exists in ` +
      `${scenarioFile}. Correct the regression, or delete it.`,
  );
}

async function replayAll(
  files: readonly string[],
  options: RegressionOptions,
  isCodeGiven = isCodeChosen(options),
): Promise<RegressionReport> {
  const failures: string[] = [];
  const failedRuns: Run[] = [];
  let nearbyPlans = 0;
  for (const file of files) {
    const saved = parsePlanOrRegression(readText(file), file);
    try {
      const { failure, run, tried = 0 } = await replay(file, saved, options, isCodeGiven);
      if (failure !== undefined) failures.push(failure);
      if (run !== undefined) failedRuns.push(run);
      nearbyPlans += tried;
    } catch (error) {
      if (error instanceof Stopped && failures.length > 0) break;
      const { name, message } = error as Error;
      if (!isRefusal(error) && name !== 'UnknownNameError' && name !== 'FileError') throw error;
      failures.push(`The regression ${file} cannot run: ${message.replace(`${file}: `, '')}`);
    }
  }
  if (failures.length > 0) throw new PropertyFailed(failures.join('\n\n'), causedBy(failedRuns));
  return { regressions: files.length, nearbyPlans };
}

async function replay(
  file: string,
  { plan, expected, test }: ReturnType<typeof parsePlanOrRegression>,
  options: RegressionOptions,
  isCodeGiven: boolean,
): Promise<{ failure?: string; run?: Run; tried?: number }> {
  const alike = options.scenarios?.filter(({ name }) => name === plan.scenario) ?? [];
  const given = alike.find((one) => namesFileOf(one, file, { plan, test })) ?? alike[0];
  const named = given && isCodeGiven ? {} : codeOfPlan(plan, file, isCodeGiven, warnOnce);
  if (given === undefined) rejectPlanOfCopy(plan, file);
  const spec = specOf(plan.scenario, named);
  const { scenario, implementation } = await loadCode({
    ...spec,
    scenario: given ?? spec.scenario,
    ...(given?.labInvariants && { invariants: undefined }),
  });
  const code = isCodeGiven
    ? { ...options, code: options.code ?? (given === undefined ? named : undefined) }
    : { ...options, implementation, code: named };
  const run = await runUnchecked(scenario, plan, code);
  const runOther = (other: Plan): Promise<Run> => runInTest(scenario, other, code);
  const misfits = await misfitTexts(run, runOther);
  const { verdict, reason } = asRegression(run.result);
  if (verdict === 'vacuous') return { failure: `The regression ${file} is vacuous: ${reason}` };
  if (!isAsExpected(run.result)) {
    const advice = 'If the protocol need not tolerate its faults, delete the file.';
    const notes = misfits.map((text) => `Note that ${text}.\n`).join('');
    return { failure: `The regression ${file} fails. ${advice}\n${notes}${failureText(run)}`, run };
  }
  const cautions = run.result.oldPlan ? run.result.warnings! : [];
  for (const text of [...cautions, ...misfits]) warnOnce(`${file}: ${text}`);
  const { tried, failure } = await checkFixed({
    file,
    passed: run,
    plan,
    expected,
    count: options.nearby,
    run: runOther,
  });
  if (failure === undefined) {
    const { unmet = [], unchecked = [], allowed } = run.result;
    for (const gap of unmet) warnOnce(`The regression ${file} passes, but ${gap}`);
    warnOfGaps({ scenario: scenario.name, unchecked, allowed });
    return { tried };
  }
  const again = await withCommand(scenario, failure.run, code);
  if (options.update === true) updateRegression(file, again.plan, again.result);
  const how = again.isKnownToCommand ? `run "npx faultlab run ${quoted(file)} --update" or ` : '';
  const offer =
    options.update === true
      ? 'The file now holds that plan.'
      : `To save that plan in its place, ${how}pass { update: true }.`;
  const heading = `The regression ${file} passes, but ${failure.summary}.`;
  return { failure: `${heading}\n${offer}\n${failureText(again)}`, run: again, tried };
}
