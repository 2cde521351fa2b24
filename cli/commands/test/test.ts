import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import pc from 'picocolors';
import { shortReason } from '../../../go/course/explain.ts';
import { DEFAULT_TIMEOUT_MS, OUTPUT_FILE } from '../../../go/course/node-run-test.ts';
import { runCourseTests } from '../../../go/course/node-test-runner.ts';
import type { TestResult, TestSession } from '../../../go/course/node-test-runner.ts';
import { missingTestFiles } from '../../../go/course/node-test-suite.ts';
import type { TestStatus } from '../../../go/course/test-output.ts';
import { aboutOf } from '../../../go/build/node-module.ts';
import { findToolchain, whyNoRaceDetector } from '../../../go/build/node-toolchain.ts';
import { availableCores } from '../../../harness/workers/node-cores.ts';
import { ExitCode } from '../../../report/exit-code.ts';
import { clean, visible } from '../../../report/text/fold.ts';
import { seconds } from '../../../report/text/run.ts';
import { jobsFor, type JobsOption } from '../../options/jobs.ts';
import { parseDuration, selectedSeeds, type EachSeedOptions } from '../../options/seeds.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { print, printJson, StatusLine } from '../../terminal/output.ts';
import { UsageError } from '../../terminal/errors.ts';
import { debugTest, type DebugOptions } from './debug.ts';
import { failedRun, FailureRecorder, ONLY_IF_PACED } from './failure-report.ts';
import { repeatCommand, type TestInvocation } from './failure-report.ts';
import { selectTests, type Selection, type TestFilter } from './select-tests.ts';

export interface TestOptions extends TestFilter, EachSeedOptions, JobsOption, DebugOptions {
  readonly race?: boolean;
  /** False for `--no-vet`. */
  readonly vet?: boolean;
  readonly debug?: boolean;
  readonly timeout?: string;
  readonly stress?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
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
  const { timeout, json = false } = options;
  const timeoutMs =
    timeout === undefined ? DEFAULT_TIMEOUT_MS : Math.ceil(parseDuration(timeout, '--timeout'));
  const { tests, stress: isStress, race: isRaced, vet: isVetted } = options;
  const invocation = { path, tests, timeoutMs, isStress, isRaced, isVetted };
  const selections = selectTests(path, options);
  if (options.debug === true) return await debugSelected(selections, options, timeoutMs);
  const debugOnly = (['stopAt', 'server', 'listen'] as const).some((name) => name in options);
  if (debugOnly) throw new UsageError('--stop-at, --server and --listen need --debug');
  const noDetector = isRaced === true ? await whyNoRaceDetector() : undefined;
  if (noDetector !== undefined) throw new UsageError(`--race: ${noDetector}`);
  const interrupted = onInterrupt();
  const startedMs = performance.now();
  const results: TestResult[] = [];
  for (const selection of selections) {
    results.push(...(await runSelection(selection, options, invocation, interrupted)));
  }
  if (!json) print(summary(results, performance.now() - startedMs, interrupted.aborted));
  return interrupted.aborted ? ExitCode.interrupted : exitCodeOf(results.map(statusOf));
}

function debugSelected(
  selections: readonly Selection[],
  options: TestOptions,
  timeoutMs: number,
): Promise<number> {
  const names = ['count', 'seeds', 'race', 'json'] as const;
  const unfit = names.find((name) => options[name] !== undefined);
  if (unfit !== undefined) throw new UsageError(`--debug cannot be combined with --${unfit}`);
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
async function runSelection(
  selection: Selection,
  options: TestOptions,
  invocation: TestInvocation,
  interrupted: AbortSignal,
): Promise<TestResult[]> {
  const { json = false, verbose = false } = options;
  const { version } = await findToolchain(selection.suite.module.root);
  const status = new StatusLine();
  const failures = new FailureRecorder(selection.suite, invocation);
  const session: TestSession = {
    ...sessionFor(selection, options, invocation),
    onProgress: (step) => status.show(step),
    async onRun(test, outcome, folder) {
      if (verbose) {
        status.clear();
        (json ? process.stderr : process.stdout).write(readFileSync(join(folder, OUTPUT_FILE)));
      }
      await failures.record(test, outcome, folder, interrupted);
    },
  };
  if (!json) print(heading(selection, version, options));
  const results: TestResult[] = [];
  try {
    for await (const result of runCourseTests(session, interrupted)) {
      const { test, compileErrors } = result;
      const details = failures.detailsOf(test);
      status.clear();
      if (compileErrors !== undefined && results.at(-1)?.test.folder !== test.folder) {
        process.stderr.write(`${test.folder} does not compile:\n${visible(compileErrors)}\n`);
      }
      if (json) printJson({ format: 1, go: version, status: statusOf(result), ...result, details });
      else if (compileErrors === undefined) print(describeResult(result, details, invocation));
      results.push(result);
    }
    return results;
  } finally {
    status.clear();
    failures.close();
  }
}

function sessionFor(
  { suite, tests }: Selection,
  options: TestOptions,
  {
    timeoutMs = DEFAULT_TIMEOUT_MS,
    isStress = false,
    isRaced = false,
    isVetted = true,
  }: TestInvocation,
): Omit<TestSession, 'onRun' | 'onProgress'> {
  const seedsOf = (): Iterable<string> => selectedSeeds(options) ?? [options.seed ?? '1'];
  // Reject contradictory seed options before anything is built.
  seedsOf();
  const jobs = options.jobs === undefined ? availableCores() : jobsFor(options, Infinity);
  return { suite, tests, seedsOf, jobs, timeoutMs, isStress, isRaced, isVetted };
}

function heading({ suite, unstarted }: Selection, go: string, options: TestOptions): string {
  const { module } = suite;
  const untested = missingTestFiles(suite);
  const tester =
    options.tests === undefined ? 'its own test files' : `the tests in ${options.tests}`;
  const isEveryLab = options.lab === undefined && options.run === undefined;
  const lacksLab1 = isEveryLab && module.edition < 2026 && module.started.includes('mr');
  return [
    `Testing ${relative('.', module.root) || '.'} (${aboutOf(module)}) with ${tester} and ${go}`,
    ...(untested === ''
      ? []
      : [`Some tests cannot run, because these files are missing: ${untested}`]),
    ...(lacksLab1 ? ['Not run, because its test is a shell script: lab 1 (use "grade")'] : []),
    ...(unstarted.length > 0 ? [`Not run, because not started: ${unstarted.join(', ')}`] : []),
  ].join('\n');
}

function statusOf({ runs, compileErrors }: TestResult): Status {
  if (compileErrors !== undefined) return 'not compiled';
  const worst = (['failed', 'inconclusive', 'passed'] as const).find((status) =>
    runs.some((run) => run.status === status),
  );
  return worst ?? 'skipped';
}

function describeResult(
  result: TestResult,
  details: readonly string[],
  invocation: TestInvocation,
): string {
  const { test, runs } = result;
  const title = `${LABELS[statusOf(result)]}  ${test.folder}  ${test.name}`;
  const failed = runs.flatMap((run) => failedRun(run) ?? []);
  const [first] = failed;
  if (first === undefined) {
    const { reason, virtualMs = 0 } = runs[0]!;
    const detail = runs.length > 1 ? `${runs.length} seeds` : `${seconds(virtualMs)} simulated`;
    return `${title}  ${pc.dim(reason ?? detail)}`;
  }
  const listed = failed
    .slice(0, MAX_LISTED_SEEDS)
    .map(({ seed }) => seed)
    .join(', ');
  const more = failed.length > MAX_LISTED_SEEDS ? ', ...' : '';
  const seeds =
    runs.length === 1
      ? `seed ${listed}`
      : `${failed.length} of ${runs.length} seeds: ${listed}${more}`;
  const isOnlyPaced = runs.find(({ seed }) => seed === first.seed)!.pacedFailure !== undefined;
  const lines = [
    shortReason(first),
    ...(isOnlyPaced ? [ONLY_IF_PACED] : []),
    ...details,
    `Repeat: ${repeatCommand(invocation, test, first.seed)}`,
  ];
  const found = statusOf(result) === 'passed' ? pc.magenta('with a bug found in ') : '';
  return [`${title}  ${found}${seeds}`, ...lines.map((line) => `      ${clean(line)}`)].join('\n');
}

function summary(
  results: readonly TestResult[],
  elapsedMs: number,
  isInterrupted: boolean,
): string {
  const statuses = results.map(statusOf);
  const counts = Object.keys(LABELS)
    .map((status) => ({ status, count: statuses.filter((one) => one === status).length }))
    .filter(({ status, count }) => count > 0 || status === 'passed')
    .map(({ status, count }) => `${count} ${status}`);
  const virtualMs = results
    .flatMap(({ runs }) => runs)
    .reduce((sum, run) => sum + (run.virtualMs ?? 0), 0);
  const times = `${seconds(virtualMs)} simulated in ${seconds(elapsedMs)}`;
  return pc.bold(`${counts.join(', ')}; ${times}${isInterrupted ? '; interrupted' : ''}`);
}

function exitCodeOf(statuses: readonly Status[]): number {
  if (statuses.includes('failed')) return ExitCode.violation;
  if (statuses.includes('not compiled')) return ExitCode.usage;
  const isUndecided = statuses.includes('inconclusive') || !statuses.includes('passed');
  return isUndecided ? ExitCode.undecided : ExitCode.asExpected;
}
