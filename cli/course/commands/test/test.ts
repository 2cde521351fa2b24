import { availableParallelism } from 'node:os';
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import pc from 'picocolors';
import { shortReason } from '../../../../tools/go/course/explain.ts';
import { DEFAULT_TIMEOUT_MS, OUTPUT_FILE } from '../../../../tools/go/course/node-run-test.ts';
import { runCourseTests } from '../../../../tools/go/course/node-test-runner.ts';
import type {
  SeedOutcome,
  TestResult,
  TestSession,
} from '../../../../tools/go/course/node-test-runner.ts';
import { missingTestFiles, type CourseTest } from '../../../../tools/go/course/node-test-suite.ts';
import type { TestStatus } from '../../../../tools/go/course/test-output.ts';
import { aboutOf } from '../../../../tools/go/build/node-module.ts';
import { findToolchain, whyNoRaceDetector } from '../../../../tools/go/build/node-toolchain.ts';
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import { ExitCode } from '../../../../framework/definitions/judge/exit-code.ts';
import { quoted } from '../../../../framework/report/shell-word.ts';
import { clean, visible } from '../../../../framework/report/fold.ts';
import { seconds } from '../../../../framework/report/text/run.ts';
import { jobsFor, type JobsOption } from '../../../options/jobs.ts';
import {
  parseBail,
  parseTimeout,
  seedRange,
  selectedSeeds,
  type EachSeedOptions,
} from '../../../options/seeds.ts';
import { onInterrupt, printInterruption } from '../../../terminal/interrupt.ts';
import { print, printJson } from '../../../terminal/output.ts';
import { ProgressLine } from '../../../terminal/progress.ts';
import { UsageError } from '../../../../framework/common/usage-error.ts';
import { limitsOfEnvironment } from '../../../../framework/loader/workers/node-limits.ts';
import { LastFailures } from '../../../../tools/grade/solution/last-failures.ts';
import { NO_STORED_FAILURE } from '../../../../tools/grade/solution/stored-failures.ts';
import { debugTest, type DebugOptions } from './debug.ts';
import { DETAIL_INDENT, wrapCommand, wrapDetail } from '../../../../tools/grade/go/detail-lines.ts';
import {
  failedRun,
  FailureRecorder,
  ONLY_IF_PACED,
  repeatCommand,
  unfinishedText,
  testCommandLine,
  type TestInvocation,
} from '../../../../tools/grade/go/failure-report.ts';
import { selectTests, type Selection, type TestFilter } from './select-tests.ts';
import { watchRounds } from '../../../watch/watch-rounds.ts';
import { printsText, type ReporterOptions } from '../../../options/reporters.ts';
import { startLaps } from '../../reporters/laps.ts';
import type { Reporter } from '../../../reporters/reporter.ts';
import { withReporter } from '../../../reporters/with-reporter.ts';
import { unwrittenLines } from './unwritten.ts';
import { testCaseOf } from './test-case.ts';
import { Bail } from '../../../../framework/harness/sweep/bail.ts';

export interface TestOptions
  extends TestFilter, EachSeedOptions, JobsOption, DebugOptions, ReporterOptions {
  readonly race?: boolean;
  /** False for `--no-vet`. */
  readonly vet?: boolean;
  readonly debug?: boolean;
  readonly log?: string | true;
  readonly timeout?: string;
  readonly stress?: boolean;
  readonly verbose?: boolean;
  readonly watch?: boolean;
  readonly onlyFailed?: boolean;
  readonly bail?: string | true;
}

/** One pass over the selected tests. With `--watch`, each change of a file starts another. */
interface Pass {
  readonly options: TestOptions;
  readonly invocation: TestInvocation;
  readonly last: LastFailures;
  /** The failures that `--only-failed` runs. */
  readonly repeated: LastFailures;
  readonly reporter: Reporter;
  /** Aborted by Ctrl-C or an edit. */
  readonly interrupted: AbortSignal;
  /** Aborted like `interrupted`, and once `--bail` is reached. */
  readonly ended: AbortSignal;
  onFailure(): void;
}

/** The result of a test over all of its seeds. */
type Status = TestStatus | 'not compiled';

const LABELS: Readonly<Record<Status, string>> = {
  passed: pc.green('pass'),
  failed: pc.red('FAIL'),
  skipped: pc.yellow('skip'),
  inconclusive: pc.yellow('????'),
  'not compiled': pc.red('FAIL'),
};

/** The number of failing seeds that are listed for one test. */
const MAX_LISTED_SEEDS = 10;

/** Runs the course's own tests on a virtual clock, and returns the exit code. */
export async function testCommand(path: string, options: TestOptions): Promise<number> {
  // Check this first, because `--bail FOLDER` takes the folder as its value.
  parseBail(options.bail);
  // Reject an invalid limit before the build, which can take a minute.
  limitsOfEnvironment();
  const timeoutMs = parseTimeout(options.timeout) ?? DEFAULT_TIMEOUT_MS;
  const { tests, stress: isStress, race: isRaced, vet: isVetted } = options;
  const invocation = { path, tests, timeoutMs, isStress, isRaced, isVetted, log: options.log };
  const selections = selectTests(path, options);
  if (options.debug === true) return await debugSelected(selections, options, timeoutMs);
  const debugOnly = (['stopAt', 'server', 'listen'] as const).some((name) => name in options);
  if (debugOnly) throw new UsageError('--stop-at, --server and --listen need --debug');
  const noDetector = isRaced === true ? await whyNoRaceDetector() : undefined;
  if (noDetector !== undefined) throw new UsageError(`--race: ${noDetector}`);
  const seedOption = (['seed', 'seeds', 'count'] as const).find((name) => name in options);
  if (options.onlyFailed === true && seedOption !== undefined) {
    throw new UsageError(
      `--only-failed cannot be combined with --${seedOption}, because it repeats the failed seeds`,
    );
  }
  // Reject invalid options before anything is built.
  selectedSeeds(options);
  const interrupted = onInterrupt();
  // As in `sweep`, `--only-failed` continues to repeat a failure after an edit has fixed it.
  const repeated = new LastFailures(invocation);
  const round = (signal: AbortSignal): Promise<number> =>
    withReporter(options, signal, async (reporter) => {
      const current = options.watch === true ? selectTests(path, options) : selections;
      return await testOnce(current, {
        options,
        invocation,
        repeated,
        reporter,
        interrupted: signal,
      });
    });
  if (options.watch !== true) return await round(interrupted);
  return await watchRounds(tests === undefined ? [path] : [path, tests], interrupted, round);
}

async function testOnce(
  selections: readonly Selection[],
  round: Omit<Pass, 'last' | 'ended' | 'onFailure'>,
): Promise<number> {
  const { options, invocation, repeated, interrupted } = round;
  const { json = false, onlyFailed = false } = options;
  const last = new LastFailures(invocation);
  const hasFailed = (test: CourseTest): boolean =>
    (onlyFailed ? repeated : last).seedsOf(test).length > 0;
  const ordered = selections.flatMap((selection) => {
    const { tests } = selection;
    const others = onlyFailed ? [] : tests.filter((test) => !hasFailed(test));
    // Scripts that read the JSON get the tests in the course's order.
    const chosen = json && !onlyFailed ? tests : [...tests.filter(hasFailed), ...others];
    return chosen.length === 0 ? [] : [{ ...selection, tests: chosen }];
  });
  if (ordered.length === 0) {
    throw new UserCodeError(NO_STORED_FAILURE);
  }
  // A student may keep one copy of the code per lab.
  if (!json)
    ordered.sort((a, b) => Number(b.tests.some(hasFailed)) - Number(a.tests.some(hasFailed)));
  const bail = new Bail(parseBail(options.bail));
  const bailed = new AbortController();
  const ended = AbortSignal.any([interrupted, bailed.signal]);
  const onFailure = (): void => void (bail.add(ExitCode.violation).isReached && bailed.abort());
  const startedMs = performance.now();
  const results: TestResult[] = [];
  for (const selection of ordered) {
    if (ended.aborted) break;
    results.push(...(await runSelection(selection, { ...round, last, ended, onFailure })));
  }
  const notRun = ordered.flatMap(({ tests }) => tests).length - results.length;
  const ending = interrupted.aborted
    ? '; interrupted'
    : notRun > 0
      ? `; ${notRun} not run because of --bail`
      : '';
  if (options.log !== undefined && !results.some(({ runs }) => runs.some(failedRun)))
    process.stderr.write('Note: --log had no effect, because it repeats only a failed run.\n');
  const isOneSeed = results.every(({ runs }) => runs.length === 1);
  const isPass = exitCodeOf(results.map(statusOf)) === ExitCode.asExpected && !ended.aborted;
  if (printsText(options) && isOneSeed && isPass) print(oneSeedNote(invocation, options));
  if (printsText(options)) print(summary(results, performance.now() - startedMs, ending));
  return interrupted.aborted ? ExitCode.interrupted : exitCodeOf(results.map(statusOf));
}

function debugSelected(
  selections: readonly Selection[],
  options: TestOptions,
  timeoutMs: number,
): Promise<number> {
  const names = [
    'count',
    'seeds',
    'race',
    'reporter',
    'json',
    'watch',
    'onlyFailed',
    'bail',
  ] as const;
  const unfit = names.find((name) => options[name] !== undefined);
  if (unfit !== undefined)
    throw new UsageError(`--debug cannot be combined with --${unfit.replace('F', '-f')}`);
  const [test, ...others] = selections.flatMap(({ tests }) => tests);
  if (others.length > 0) {
    throw new UsageError(
      `--debug needs one test, but ${others.length + 1} are selected. Choose one, as in ` +
        `--lab ${test!.folder} --run '^${test!.name}$'`,
    );
  }
  const { seed = '1', stress: isStress = false } = options;
  return debugTest(selections[0]!.suite, { test: test!, seed, timeoutMs, isStress }, options);
}

/** Runs and prints the selected tests of one copy of the labs. */
async function runSelection(selection: Selection, pass: Pass): Promise<TestResult[]> {
  const { options, invocation, last, ended, reporter } = pass;
  const isText = printsText(options);
  const { json = false, verbose = false } = options;
  const { version } = await findToolchain(selection.suite.module.root);
  const status = new ProgressLine();
  const failures = new FailureRecorder(selection.suite, invocation);
  const session: TestSession = {
    ...sessionFor(selection, pass),
    pausesAtFailure: options.bail !== undefined,
    onProgress: (step) => status.show(step),
    onUnfinished: (run) => printInterruption(unfinishedText(invocation, run)),
    async onRun(test, outcome, folder) {
      if (verbose)
        (json ? process.stderr : process.stdout).write(readFileSync(join(folder, OUTPUT_FILE)));
      if (failedRun(outcome) === undefined) return;
      const isFirst = failures.isFirst(test, outcome);
      let printed = isFirst ? 0 : failures.detailsOf(test).length;
      // Print the verdict at once, because the explanation takes seconds.
      if (isFirst && isText) print(describeFailure(test, outcome));
      // With --bail, end the other runs first, so that they do not delay the explanation.
      if (outcome.status === 'failed') pass.onFailure();
      status.show(`explaining the failure of ${test.name}`);
      await failures.record(test, outcome, folder, pass.interrupted, (known) => {
        if (isText) for (const line of known) print(indented(line));
        printed = known.length;
      });
      const repeat = isFirst ? [`Repeat: ${repeatCommand(invocation, test, outcome.seed)}`] : [];
      if (isText)
        for (const line of [...failures.detailsOf(test).slice(printed), ...repeat].flatMap(
          wrapCommand,
        ))
          print(indented(line));
    },
  };
  if (isText) print(heading(selection, version, options));
  const results: TestResult[] = [];
  const lapMs = startLaps();
  status.show('building the tests');
  try {
    for await (const result of runCourseTests(session, ended)) {
      const { test, compileErrors } = result;
      const details = failures.detailsOf(test);
      if (compileErrors !== undefined && !results.some((one) => one.test.folder === test.folder)) {
        process.stderr.write(`${test.folder} does not compile:\n${visible(compileErrors)}\n`);
      }
      if (json) printJson({ format: 1, go: version, status: statusOf(result), ...result, details });
      if (isText && compileErrors === undefined)
        for (const line of describeResult(result)) print(line);
      reporter.onTests?.([{ ...testCaseOf(result, details, invocation), wallMs: lapMs() }]);
      results.push(result);
      last.update(result);
    }
    return results;
  } finally {
    status.stop();
    failures.close();
  }
}

function sessionFor(
  { suite, tests }: Selection,
  { options, invocation, last, repeated }: Pass,
): Omit<TestSession, 'onRun' | 'onProgress'> {
  const { timeoutMs = DEFAULT_TIMEOUT_MS, isStress = false } = invocation;
  const { isRaced = false, isVetted = true } = invocation;
  const { seeds, count } = options;
  const seedsOf = (test: CourseTest): Iterable<string> => {
    if (options.onlyFailed === true) return repeated.seedsOf(test);
    const selected = selectedSeeds(options);
    if (selected === undefined) return [options.seed ?? '1'];
    return options.json === true ? selected : last.failedFirst(test, seedRange({ seeds, count }));
  };
  const jobs = options.jobs === undefined ? availableParallelism() : jobsFor(options, Infinity);
  return { suite, tests, seedsOf, jobs, timeoutMs, isStress, isRaced, isVetted };
}

function heading(
  { suite, tests, unstarted, namedLabs }: Selection,
  go: string,
  options: TestOptions,
): string {
  const { module } = suite;
  const tester =
    options.tests === undefined ? 'its own test files' : `the tests in ${options.tests}`;
  const isEveryLab = options.lab === undefined && options.run === undefined;
  const untested = options.run === undefined ? missingTestFiles(suite, namedLabs) : '';
  const lacksLab1 = isEveryLab && module.edition < 2026 && module.started.includes('mr');
  return [
    `Testing ${relative('.', module.root) || '.'} (${aboutOf(module)}) with ${tester} and ${go}`,
    ...(untested === ''
      ? []
      : [`Some tests cannot run, because these files are missing: ${untested}`]),
    ...(lacksLab1 ? ['Not run, because its test is a shell script: lab 1 (use "grade")'] : []),
    ...(unstarted.length > 0 ? [`Not run, because not started: ${unstarted.join(', ')}`] : []),
    ...unwrittenLines(module, tests),
  ].join('\n');
}

function statusOf({ runs, compileErrors }: TestResult): Status {
  if (compileErrors !== undefined) return 'not compiled';
  const worst = (['failed', 'inconclusive', 'passed'] as const).find((status) =>
    runs.some((run) => run.status === status),
  );
  return worst ?? 'skipped';
}

function titleOf(result: TestResult): string {
  return `${LABELS[statusOf(result)]}  ${result.test.folder}  ${result.test.name}`;
}

function indented(line: string): string {
  return ' '.repeat(DETAIL_INDENT) + clean(line);
}

/** Returns the first lines about a test's first failed run. */
function describeFailure(test: CourseTest, outcome: SeedOutcome): string {
  const isOnlyPaced = outcome.pacedFailure !== undefined;
  const found = isOnlyPaced ? pc.magenta('with a bug found in ') : '';
  const lines = [shortReason(failedRun(outcome)!), ...(isOnlyPaced ? [ONLY_IF_PACED] : [])];
  const title = `${titleOf({ test, runs: [outcome] })}  ${found}seed ${outcome.seed}`;
  return [title, ...lines.flatMap(wrapDetail).map(indented)].join('\n');
}

/** Returns the line that ends a test, unless its only run has already been described. */
function describeResult(result: TestResult): string[] {
  const { runs } = result;
  const failed = runs.flatMap((run) => failedRun(run) ?? []);
  if (failed.length === 0) {
    const { reason, virtualMs = 0 } = runs[0]!;
    const detail = runs.length > 1 ? `${runs.length} seeds` : `${seconds(virtualMs)} simulated`;
    return [`${titleOf(result)}  ${pc.dim(reason ?? detail)}`];
  }
  if (runs.length === 1) return [];
  const listed = failed
    .slice(0, MAX_LISTED_SEEDS)
    .map(({ seed }) => seed)
    .join(', ');
  const more = failed.length > MAX_LISTED_SEEDS ? ', ...' : '';
  const found = statusOf(result) === 'passed' ? pc.magenta('with a bug found in ') : '';
  return [`${titleOf(result)}  ${found}${failed.length} of ${runs.length} seeds: ${listed}${more}`];
}

/** Says how little a pass with one seed shows, with the command that tries more. */
function oneSeedNote(invocation: TestInvocation, { lab, run }: TestOptions): string {
  const command = testCommandLine(invocation, [
    ...[lab ?? []].flat().map((name) => `--lab ${quoted(name)}`),
    ...(run === undefined ? [] : [`--run ${quoted(run)}`]),
    '--count 20',
  ]);
  return (
    'Each test ran with one seed, which can miss even a bug that fails most runs.\n' +
    `More seeds: ${command}`
  );
}

function summary(results: readonly TestResult[], elapsedMs: number, ending: string): string {
  const statuses = results.map(statusOf);
  const counts = Object.keys(LABELS)
    .map((status) => ({ status, count: statuses.filter((one) => one === status).length }))
    .filter(({ status, count }) => count > 0 || status === 'passed')
    .map(({ status, count }) => `${count} ${status}`);
  const runs = results.flatMap((result) => result.runs);
  const virtualMs = runs.reduce((sum, run) => sum + (run.virtualMs ?? 0), 0);
  // After a fatal error, a process does not report its virtual time.
  const isKnown = runs.every((run) => run.virtualMs !== undefined || run.status !== 'failed');
  const times = `${isKnown ? `${seconds(virtualMs)} simulated in` : 'took'} ${seconds(elapsedMs)}`;
  return pc.bold(`${counts.join(', ')}; ${times}${ending}`);
}

function exitCodeOf(statuses: readonly Status[]): number {
  if (statuses.includes('failed')) return ExitCode.violation;
  if (statuses.includes('not compiled')) return ExitCode.usage;
  const isUndecided = statuses.includes('inconclusive') || !statuses.includes('passed');
  return isUndecided ? ExitCode.undecided : ExitCode.asExpected;
}
