import type { Counters, World } from '../../../sim/index.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { withOldPlanWarnings } from '../../../framework/report/old-plan.ts';
import { codeChoices, reproLine } from '../../../framework/report/repro.ts';
import { worldChoicesOf } from '../../../framework/definitions/define/world-choices.ts';
import { isAsExpected, type RunResult } from '../../../framework/definitions/judge/result.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import { familyOf, recordOutcome } from './failure-family.ts';
import { locateCode } from './node-locate-code.ts';
import { failsOnlyInCopy, locateInvariant } from './node-own-checks.ts';
import { isCodeChosen, partsOf, withProjectCode } from '../code/node-code-under-test.ts';
import { planInTest, runInTest } from './node-run-plan.ts';
import type { RunScenarioOptions, ScenarioRun } from './scenario-run.ts';
import { mayRepeat } from './node-repeat.ts';
import { checkCall } from './node-check-call.ts';
import { awaitedInTest } from '../test-runner/node-test-runner.ts';
import { addDemands, demandsInTest, requireReading } from './node-demands.ts';
import { callingTask, type VitestTask } from '../test-runner/node-vitest.ts';
import { WatchedPromise } from './watched-promise.ts';
import { warnOfGaps, warnOnce } from '../test-runner/node-warning.ts';
import {
  addingDemands,
  asSingleRun,
  faultDemands,
} from '../../../framework/definitions/judge/demands.ts';
import { inRunScenario } from '../../../framework/definitions/judge/excused-demands.ts';

/**
 * Runs one seed or plan in the current thread and checks it. Only one world runs at a time, so a
 * concurrent call waits for the first. A run that does not pass is returned too, but its test fails
 * if it never reads that run's `result`, as `expect(run).toPass()` does.
 * @throws ParamsError, PlanError if the parameters or the plan are invalid for the scenario
 */
export function runScenario(
  scenario: Scenario,
  from: Plan | string | number,
  options: RunScenarioOptions = {},
): Promise<ScenarioRun> {
  const running = runInCall(scenario, from, options, () => promise.isAwaited);
  const promise: WatchedPromise<ScenarioRun> = new WatchedPromise((resolve) => resolve(running));
  return promise;
}

/** The names of the scenarios of which each test has received a run. */
const finishedScenarios = new WeakMap<VitestTask, Set<string>>();

async function runInCall(
  scenario: Scenario,
  from: Plan | string | number,
  options: RunScenarioOptions,
  isAwaited: () => boolean,
): Promise<ScenarioRun> {
  checkCall('runScenario', [scenario], options, typeof from === 'object');
  checkSource(scenario, from);
  const task = callingTask();
  const finished = task && finishedScenarios.getOrInsert(task, new Set());
  const run = await awaitedInTest('runScenario', options, async (inCall) => {
    inCall.call.isSingleRun = true;
    // fast-check leaves a run behind at its time limit. A test may end then, but not if it has
    // ignored the promise, or if it would pass without any run of this scenario.
    inCall.call.isAbandoned = () => isAwaited() && finished?.has(scenario.name) === true;
    const chosen = await withProjectCode(scenario, inCall);
    if (typeof from === 'object' && !isCodeChosen(chosen)) warnOfOtherCode(scenario, from);
    return await explainStall(scenario, await runUnchecked(scenario, from, chosen), chosen);
  });
  finished?.add(scenario.name);
  const isFromSeed = typeof from !== 'object';
  const demands = inRunScenario(demandsInTest(run.result), isFromSeed);
  // A plan is usually one of many that a property has generated.
  const result = isFromSeed ? asSingleRun(run.result, demands) : run.result;
  if (run.result.verdict === 'pass') warnOfPass(scenario, run.result, isFromSeed);
  // The caller of a vacuous run has its verdict already, and may expect it.
  if (result === run.result) addDemands(demands, task);
  return isAsExpected(result) ? run : requireReading({ ...run, result }, task);
}

/** The timelines of stalls that the command cannot explain. A matcher cannot wait for a replay. */
export const stallTimelines: WeakMap<RunResult, readonly string[]> = new WeakMap();

/** Adds a run to {@link stallTimelines} if it needs that, unless fast-check is shrinking it. */
async function explainStall(
  scenario: Scenario,
  run: ScenarioRun,
  options: RunScenarioOptions,
): Promise<ScenarioRun> {
  const isStall = run.result.class === 'liveness' && !isAsExpected(run.result);
  if (!isStall || run.isKnownToCommand || !mayRepeat(options.repeat) || familyOf(run)) return run;
  const { timelineOf, tracedRunOf } = await import('./node-timeline.ts');
  stallTimelines.set(run.result, timelineOf(await tracedRunOf(scenario, run, options)));
  return run;
}

/** Like {@link runScenario}, for callers that check the arguments and print warnings themselves. */
export async function runUnchecked(
  scenario: Scenario,
  from: Plan | string | number,
  options: RunScenarioOptions,
): Promise<ScenarioRun> {
  const isFromSeed = typeof from !== 'object';
  const plan = isFromSeed ? await planInTest(scenario, String(from), options) : from;
  let world: World | undefined;
  const done = await runInTest(scenario, plan, options, {
    trace: options.trace,
    attach: (started) => (world = started),
  });
  if (world !== undefined) markAsChecked(scenario, done, world.network.counters);
  // It is normal for a generated fault to have no effect, but not for one that the user wrote.
  const { idleFaults } = done;
  const hasListed = isFromSeed && options.faults?.[0] !== undefined;
  const listed = { ...done.result, ...(idleFaults.length > 0 && { idleFaults }) };
  const result = hasListed ? addingDemands(listed, faultDemands('set', idleFaults)) : done.result;
  const run = await withCommand(scenario, { ...done, result }, options, isFromSeed);
  const skip = recordOutcome(plan, run);
  if (skip !== undefined) {
    const { check, reason } = run.result;
    const text = `${scenario.name}: shrinking also met another failure, which it did not follow`;
    warnOnce(`${text}. ${check}: ${reason}`, text + check);
    skip();
  }
  return run;
}

/**
 * Sets `checkedAs` on each line of the history, so that the checker gives the run's verdict. The
 * field is not enumerable, and so is neither printed nor compared.
 */
function markAsChecked(
  { checks }: Scenario,
  { plan, history, result }: Run,
  counters: Counters,
): void {
  const check = checks.find(({ operations }) => operations !== undefined);
  if (check === undefined) return;
  const activity = new Map(Object.entries(result.activity));
  const run = { plan, history, activity, counters };
  let operations: readonly unknown[] | undefined;
  for (const [i, line] of history.filter(({ status }) => status !== 'failed').entries()) {
    const get = (): unknown => ({
      model: check.model,
      operation: (operations ??= check.operations!(run))[i],
    });
    Object.defineProperty(line, 'checkedAs', { get });
  }
}

function checkSource({ name }: Scenario, from: Plan | string | number): void {
  if (typeof from !== 'object') {
    if (String(from).endsWith('.json'))
      throw new TypeError(
        `runScenario: "${from}" is not a seed. To run that file, pass readPlan(file).`,
      );
    return;
  }
  if (!Array.isArray(from.faults) || from.streamSeed === undefined) {
    throw new TypeError('runScenario: expected a seed or a plan as the second argument');
  }
  if (from.scenario !== name) warnOnce(`runScenario: ${name} runs a plan of ${from.scenario}`);
}

/** Warns if the reference is about to run a plan that was saved with other code. */
function warnOfOtherCode({ name }: Scenario, { code }: Plan): void {
  if ((code?.impl ?? code?.isInline) === undefined) return;
  warnOnce(
    `runScenario: this plan of ${name} was saved with your code, but the reference ` +
      `implementation runs now. Pass your code, or implementation: 'reference' to confirm.`,
  );
}

/**
 * Adds to a run what the command line needs to reproduce it.
 * @param options `isDriven` is true if the plan has recorded the calls of `withCluster`
 * @param isFromSeed true if the plan was drawn from its seed with `options`
 */
export async function withCommand(
  scenario: Scenario,
  run: Run,
  options: RunScenarioOptions & { readonly isDriven?: boolean },
  isFromSeed: boolean = false,
): Promise<ScenarioRun> {
  const hasFailed = !isAsExpected(run.result);
  const exporter = hasFailed ? await locateInvariant(scenario, run, options) : undefined;
  const unused = [...new Set([...(run.plan.unusedInvariants ?? []), ...(exporter?.unused ?? [])])];
  const marked = unused.length === 0 ? run.plan : { ...run.plan, unusedInvariants: unused };
  const given = exporter ? { invariants: [exporter.file], ...options.code } : options.code;
  const isCodeNamed =
    partsOf(options).length === 0 || (given?.impl ?? given?.specimen) !== undefined;
  const isOfLab = scenario.lab !== undefined && (given?.scenarioFile ?? given?.packs) === undefined;
  const isCopy =
    isOfLab && hasFailed && !options.isDriven && (await failsOnlyInCopy(scenario, run, options));
  // The command would run without the invariant, so no file can reproduce the run.
  const lacksInvariant =
    hasFailed &&
    marked.invariant !== undefined &&
    (given?.invariants ?? given?.scenarioFile) === undefined;
  const isGiven =
    ((scenario.lab !== undefined && !isCopy) || given?.scenarioFile !== undefined) && isCodeNamed;
  // Inferring the files takes as long as many runs, so it is done only for a failure.
  const isInferred = !isGiven && hasFailed;
  const found = isInferred
    ? await locateCode(scenario, { ...options, code: given }, { ...run, plan: marked })
    : undefined;
  const located = isCopy && (found?.scenarioFile ?? found?.packs) === undefined ? undefined : found;
  const isKnownToCommand = located !== undefined || (isGiven && !lacksInvariant);
  // Without these marks, a replay of the saved plan would run other code or checks, and pass.
  const marks = {
    ...(isInferred && !isCodeNamed && { isInline: true }),
    ...(isCopy && { checkOfCopy: run.result.checkTitle ?? run.result.check }),
  };
  const code = located ?? (Object.keys(marks).length > 0 ? { ...given, ...marks } : given);
  // A file may export several scenarios or invariants, of which only a plan can name some.
  const hasLine =
    isKnownToCommand && isFromSeed && (isGiven || !located?.scenarioFile) && unused.length === 0;
  const repro = hasLine ? lineFor(scenario, run.plan.seed, { ...options, code }) : '';
  const plan = code === undefined ? marked : { ...marked, code };
  return withOldPlanWarnings(
    { ...run, plan, result: { ...run.result, repro }, isKnownToCommand },
    isKnownToCommand ? codeChoices(scenario.name, code) : undefined,
  );
}

/** Prints what a run did not test. A generated plan may be empty, so its gaps are left out. */
function warnOfPass({ name: scenario }: Scenario, result: RunResult, isFromSeed: boolean): void {
  const { warnings = [], unchecked = [], unmet = [], seed, allowed } = result;
  for (const text of warnings) warnOfGaps({ scenario, warning: { text, seed, seeds: 1 } });
  // The caller gets the run, and may check it in any way, so only what was allowed is listed.
  warnOfGaps({ scenario, allowed });
  if (!isFromSeed) return;
  warnOfGaps({ scenario, unchecked });
  for (const gap of unmet) warnOnce(`${scenario}: a run passed, but ${gap}`);
}

function lineFor(scenario: Scenario, seed: string, options: RunScenarioOptions): string {
  const { code, params = {}, faults, allow } = options;
  // Custom faults cannot be given as command-line options, so this run can only be reproduced from
  // its saved plan.
  if (faults !== undefined && faults.length > 0) return '';
  const choices = {
    ...codeChoices(scenario.name, code),
    set: Object.entries(params)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => `${name}=${JSON.stringify(value)}`),
    ...worldChoicesOf(options),
    allow,
    faults: faults === undefined ? undefined : 'none',
  };
  return reproLine(choices, seed);
}
