import { join } from 'node:path';
import type * as fc from 'fast-check';
import type { AutoFaults } from '../../../framework/definitions/define/auto-faults.ts';
import { withIds } from '../../../framework/definitions/define/listed-faults.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { asSearchedRun } from '../../../framework/definitions/define/run-seed.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { worldChoicesOf } from '../../../framework/definitions/define/world-choices.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import { fromHere, portablePath } from '../../../framework/loader/load/node-code-paths.ts';
import type { PlanOverrides } from '../../../framework/harness/run/make-plan.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import { hasAimedFaults } from '../../../framework/definitions/define/tolerance.ts';
import { callerFile } from '../../../framework/nodejs/runtime/call-sites.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { planHash } from '../../../framework/report/store/node-output-folder.ts';
import { writeRegression } from '../../../framework/report/store/node-regression-file.ts';
import { allowing } from '../../../framework/definitions/judge/demands.ts';
import { counted } from '../../../framework/report/text/run.ts';
import { extentText } from '../../../framework/report/text/search.ts';
import { planLines } from '../../../framework/report/text/shrink.ts';
import { Coverage, type PropertyReport } from './coverage.ts';
import { DistinctFailures } from './distinct-failures.ts';
import { causedBy } from '../run/node-assertion.ts';
import { timelineOf, tracedRunOf } from '../run/node-timeline.ts';
import { failureText, plain } from '../run/node-failure-text.ts';
import { candidatePaths } from '../code/node-paths.ts';
import { PropertyFailed, replayOwn, type RegressionOptions } from './node-regressions.ts';
import { withProjectCode } from '../code/node-code-under-test.ts';
import { loadedFileOf } from '../code/node-loader.ts';
import { filesOf } from './node-regression-owner.ts';
import { isAbandoned } from '../run/node-repeat.ts';
import { Search, type SearchOptions } from './node-search.ts';
import { trialsOf } from './node-search-threads.ts';
import { SearchBudget } from './node-search-budget.ts';
import { withCommand } from '../run/run-scenario.ts';
import { checkCall } from '../run/node-check-call.ts';
import { awaitedInTest, Stopped, type TestCall } from '../test-runner/node-test-runner.ts';
import { warnOnce } from '../test-runner/node-warning.ts';

/** Options of {@link testProperty}. */
export interface PropertyOptions
  extends Omit<RegressionOptions, 'scenarios' | 'autoFaults'>, PlanOverrides {
  /**
   * The number of runs of the search. Unless this or `durationMs` is set, the search ends after
   * 1,500 runs or 800,000 events.
   */
  readonly runs?: number | undefined;
  /**
   * The time limit of the search, in ms of CPU time, so that a busy machine searches as much as an
   * idle one. Default: none if `runs` is set, and otherwise 10,000 or most of vitest's timeout.
   */
  readonly durationMs?: number | undefined;
  /**
   * The number of cores that search. The runs of a seed do not depend on it, but each core gets the
   * whole time limit. More than one needs a scenario from `loadScenario`, and neither `layers` nor
   * `plans`. Default: up to 4 if that is possible, and if the search is long enough to gain.
   */
  readonly jobs?: number | undefined;
  /** Seeds the search. Default: `FAULTLAB_SEED` from the environment, or else a random seed. */
  readonly seed?: string | number | undefined;
  /**
   * Limits the faults that are aimed at the runs. Each key that you set replaces the same key of
   * the scenario's `autoFaults`, whose other keys still apply. False turns aimed faults off. A
   * scenario with faults of its own needs this option or its own `autoFaults`.
   */
  readonly autoFaults?: AutoFaults | boolean | undefined;
  /** Generates the plans to start from, such as `plans(...)`. Default: the scenario draws them. */
  readonly plans?: fc.Arbitrary<Plan> | undefined;
  /** The folder of the regressions, or false to neither replay nor save. Default: `regressions`. */
  readonly regressions?: string | URL | false | undefined;
  /** If true, prints neither progress nor the report of a pass. Default: false. */
  readonly quiet?: boolean | undefined;
}

/**
 * Runs a whole property test. It replays the scenario's regressions, and then searches for new
 * failures. Each distinct failure is shrunk, saved as a regression and explained. A pass prints
 * what was covered. Await the report instead of returning it from the test, because
 * `@fast-check/vitest` takes a returned object as a failure.
 * @throws PropertyFailed if a run fails, if no operation ran, or if a required probe was missed
 * @example
 * test('the lock is exclusive', async () => {
 *   await testProperty(scenario);
 * }, 60_000);
 */
export async function testProperty(
  scenario: Scenario,
  options: PropertyOptions = {},
): Promise<PropertyReport> {
  checkCall('testProperty', [scenario], options, options.plans !== undefined);
  const { regressions = 'regressions' } = options;
  const folders =
    regressions === false ? [] : candidatePaths(regressions, callerFile(testProperty));
  return await awaitedInTest('testProperty', options, async (inCall) =>
    runProperty(scenario, folders, await withProjectCode(scenario, inCall)),
  );
}

/** @param folders the folders whose regressions are replayed. New ones are saved in the first. */
async function runProperty(
  scenario: Scenario,
  folders: readonly string[],
  options: PropertyOptions & { readonly call: TestCall },
): Promise<PropertyReport> {
  const { runs, durationMs, call } = options;
  const seed = String(options.seed ?? (process.env['FAULTLAB_SEED'] || call.randomSeed()));
  const [folder] = folders;
  const replayed = await replayOwn(scenario, folders, {
    ...options,
    autoFaults: settingsOf(scenario, options),
  });
  const failures = new DistinctFailures(scenario, options);
  const autoFaults = options.autoFaults ?? scenario.autoFaults !== false;
  const isUnasked = (options.autoFaults ?? scenario.autoFaults) === undefined;
  const listed = options.plans === undefined ? withIds(options.faults ?? []) : [];
  const coverage = new Coverage(scenario, listed, autoFaults === false ? 0 : runs);
  const search = new Search(scenario, { ...options, seed, autoFaults, isUnasked }, (text) =>
    warnOnce(`${scenario.name} seed ${seed}: ${text}`, scenario.name + text.replaceAll(/\d+/g, '')),
  );
  const budget = new SearchBudget(runs, durationMs, call);
  let isStopped = false;
  let [round, position] = ['', 0];
  try {
    for await (const trial of trialsOf(search, options.jobs, call, budget)) {
      coverage.add({ ...trial, result: allowing(trial.result, options.allow) });
      if (options.quiet !== true) coverage.printProgress();
      const { plan, result, failed } = trial;
      // All runs of a round have its seed.
      [round, position] = [plan.seed, plan.seed === round ? position + 1 : 1];
      if (failed !== undefined) failures.addFound(named(failed, position, search.options));
      if (!budget.spend(result, failed !== undefined) || failures.hasAbandonedRun) break;
    }
  } catch (error) {
    if (!(error instanceof Stopped)) throw error;
    isStopped = true;
  }
  call.isReporting = true;
  const extent = `${counted(coverage.runs, 'run')} (seed ${seed})`;
  const found = coverage.extent === undefined ? '' : `\n  ${extentText(coverage.extent)}`;
  await throwFailures(scenario, failures, folder, extent + found, options);
  if (isStopped) {
    throw new Stopped(
      `${scenario.name}: the search was stopped after ${extent}, because ${call.stopReason}. ` +
        'No run had failed.',
    );
  }
  const isLimited = coverage.runs !== runs;
  const vacuity = coverage.vacuity();
  if (vacuity !== undefined) throw new PropertyFailed(vacuity);
  coverage.warn(
    options.autoFaults !== false,
    isLimited ? longerSearch(scenario, options, autoFaults !== false) : undefined,
  );
  const report = coverage.report(seed, replayed, budget.ending);
  if (options.quiet !== true) console.log(report.text);
  return report;
}

/**
 * Gives a run the seed with which `faultlab run` repeats it, or marks it as varied if it depends on
 * options of the test that no command has.
 * @param position the run's number in its round, from 1
 */
function named(run: Run, position: number, { autoFaults, plans, faults = [] }: SearchOptions): Run {
  const isVaried = typeof autoFaults === 'object' || plans !== undefined || faults.length > 0;
  const searched = autoFaults === false ? run.plan : asSearchedRun(run.plan, position);
  const plan: Plan = isVaried ? { ...run.plan, derivation: 'varied' } : searched;
  const { seed, derivation } = plan;
  return { ...run, plan, result: { ...run.result, seed, derivation } };
}

/**
 * Shrinks, saves and reports the failures of a search, if it has found any.
 * @param extent the number of runs, the seed, and the run that has failed first
 */
async function throwFailures(
  scenario: Scenario,
  failures: DistinctFailures,
  folder: string | undefined,
  extent: string,
  options: PropertyOptions & { readonly call: TestCall },
): Promise<void> {
  const smallest = await failures.shrinkAll();
  if (smallest.length === 0) return;
  const { stopReason } = options.call;
  const texts: string[] = [];
  // The first failure is described last, so that `.faultlab/latest` points to it.
  for (const run of smallest.toReversed())
    texts.unshift(await describe(scenario, run, folder, options));
  if (failures.isCutShort || stopReason !== undefined) {
    const why = stopReason === undefined ? 'at its limit of events' : `because ${stopReason}`;
    texts.push(`Shrinking stopped ${why}. "faultlab shrink" continues from a saved plan.`);
  }
  const heading = `${scenario.name}: ${counted(smallest.length, 'distinct failure')} in ${extent}`;
  throw new PropertyFailed([heading, ...texts].join('\n\n'), causedBy(smallest));
}

/** Says how to search for longer. The command is offered only if it would run the same test. */
function longerSearch(scenario: Scenario, options: PropertyOptions, addsFaults: boolean): string {
  const inTest = 'pass { durationMs: 600_000 } to testProperty, with a longer timeout for the test';
  const file = loadedFileOf(scenario)?.name;
  const isPlain = Object.keys(options).every((name) => SEARCH_SIZES.has(name));
  if (file === undefined || !isPlain || !addsFaults) return inTest;
  const sweep = `npx faultlab sweep ${quoted(fromHere(file))} --faults auto --duration 10m`;
  return `${inTest}, or run: ${sweep}`;
}

/** The options that do not change what is tested. */
const SEARCH_SIZES = new Set([
  'seed',
  'runs',
  'durationMs',
  'jobs',
  'regressions',
  'quiet',
  'signal',
  'call',
]);

function settingsOf(scenario: Scenario, { autoFaults }: PropertyOptions): AutoFaults {
  return { ...scenario.autoFaults, ...(typeof autoFaults === 'object' && autoFaults) };
}

/** Explains a shrunk failure, and saves it as a regression. */
async function describe(
  scenario: Scenario,
  found: Run,
  folder: string | undefined,
  options: PropertyOptions & { readonly call: TestCall },
): Promise<string> {
  const run = await withCommand(scenario, found, options);
  const { plan, result } = run;
  const isStopped = options.call.stopReason !== undefined;
  const title = isStopped || isAbandoned(result) ? 'The plan:' : 'The smallest plan found:';
  const traced = await tracedRunOf(scenario, run, options);
  const shrunk = [title, ...planLines(plan, traced ?? run)].map((line) => `   ${plain(line)}`);
  const timeline = timelineOf(traced, !isStopped);
  if (hasAimedFaults(plan)) {
    shrunk.push(
      '   If the protocol need not tolerate such faults, set autoFaults (docs/testing.md).',
    );
  }
  const lines = [failureText(run, { timeline, appendix: shrunk, isUrgent: isStopped })];
  if (!run.isKnownToCommand) {
    lines.push(
      '   For an excerpt and a command, export the scenario and the code from files that',
      '   define no tests. The command does not apply the mocks or the settings of a test.',
    );
  }
  const { verdict, signature } = result;
  if (folder === undefined || signature === undefined) return lines.join('\n');
  const name = scenario.name.replaceAll(/[^\w.-]/g, '-');
  const [origin] = plan.code?.scenarioFile === undefined ? filesOf(scenario) : [];
  const test = {
    params: options.params,
    ...worldChoicesOf(options),
    file: origin && portablePath(origin, join(folder, name)),
  };
  // Two tests may find the same plan, and neither may overwrite the other's regression.
  const file = join(folder, `${name}-${planHash([plan, test]).slice(0, 6)}.json`);
  try {
    writeRegression(file, {
      format: 1,
      kind: 'regression',
      plan,
      expected: { verdict, signature },
      test,
    });
    lines.push(`   Saved as ${file}, which this test replays first from now on.`);
  } catch (error) {
    // A read-only folder must not hide the failure.
    if (!(error instanceof FileError)) throw error;
    lines.push(`   The regression could not be saved: ${error.message}`);
  }
  return lines.join('\n');
}
