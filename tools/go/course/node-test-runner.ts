/** Builds the tested packages and runs their tests with many seeds, several at a time. */
import { mkdtempSync, rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { inOrder } from '../../../framework/loader/workers/in-order.ts';
import { findToolchain } from '../build/node-toolchain.ts';
import { buildTests, type BuildResult } from './node-build-tests.ts';
import { rejectTemporaryFolder, runTest, type TestRun } from './node-run-test.ts';
import type { CourseTest, TestSuite } from './node-test-suite.ts';
import { isStalled, type TestOutcome } from './test-output.ts';

/** The outcome of a test with one seed. */
export interface SeedOutcome extends TestOutcome {
  readonly seed: string;
  /**
   * How the run failed while the tester's clients were slowed down. It is set only if the seed
   * passes with clients at their real speed, as under `go test`.
   */
  readonly pacedFailure?: TestOutcome;
  /** See {@link UnfinishedRun.shortTimeoutMs}. Set only if the run has used up its CPU time. */
  readonly shortTimeoutMs?: number | undefined;
}

/** A run that an interrupt has ended. */
export interface UnfinishedRun {
  readonly test: CourseTest;
  readonly seed: string;
  /**
   * The virtual time that a slow run had reached after its first seconds. With this timeout, the
   * run ends soon enough to be traced. Undefined if the run had only just started.
   */
  readonly shortTimeoutMs: number | undefined;
}

/** The real time at which {@link UnfinishedRun.shortTimeoutMs} is read, in ms. */
const SHORT_RUN_MS = 3000;

/** The result of a test with all of its seeds. */
export interface TestResult {
  readonly test: CourseTest;
  /** The outcome for each seed, in the order of the seeds. Empty if the test was not run. */
  readonly runs: readonly SeedOutcome[];
  /** The compiler's messages, if the test's package does not compile. */
  readonly compileErrors?: string | undefined;
}

/** The tests and seeds to run, their settings, and callbacks for progress and results. */
export interface TestSession {
  readonly suite: TestSuite;
  readonly tests: readonly CourseTest[];
  seedsOf(test: CourseTest): Iterable<string>;
  /** The number of runs at a time. */
  readonly jobs: number;
  readonly timeoutMs: number;
  readonly isStress: boolean;
  /** True to run the tests under Go's race detector. Default: false. */
  readonly isRaced?: boolean;
  /** False to skip the checks of `go vet`. Default: true. */
  readonly isVetted?: boolean;
  /**
   * Returns false to skip the next seed of a test, given the outcomes of its earlier seeds. It is
   * called before a run starts, and again once all earlier runs have finished. The second call
   * makes the results independent of how many runs execute in parallel. Default: all seeds run.
   */
  isWanted?(test: CourseTest, earlier: readonly SeedOutcome[]): boolean;
  /** True to start no run while a failure is being handled, because the caller may then stop. */
  readonly pausesAtFailure?: boolean;
  /** Called for each run, in order. The run's folder is deleted afterwards. */
  onRun(test: CourseTest, outcome: SeedOutcome, folder: string): void | Promise<void>;
  onUnfinished?(run: UnfinishedRun): void;
  /** Called with a description of each step that starts. */
  onProgress(step: string): void;
}

interface PlannedRun {
  readonly test: CourseTest;
  readonly seed: string;
  /** True for the last seed of the test. */
  readonly isLast: boolean;
}

interface FinishedRun extends PlannedRun {
  readonly compileErrors?: string;
  readonly finished?: { readonly outcome: SeedOutcome; readonly folder: string };
}

/**
 * Yields one result per test, in the order of the tests. It ends early if it is interrupted.
 * @throws UserCodeError if Go is missing or unsupported
 */
export async function* runCourseTests(
  session: TestSession,
  interrupted: AbortSignal,
): AsyncGenerator<TestResult, void, void> {
  const { suite, tests, jobs, timeoutMs, isStress, isVetted = true } = session;
  const { isWanted = (): boolean => true } = session;
  const toolchain = await findToolchain(suite.module.root);
  const workFolder = await makeWorkFolder();
  const builds = new Map<string, Promise<BuildResult>>();
  const outcomes = new Map(tests.map((test) => [test, [] as SeedOutcome[]]));

  // While the caller handles a run, its own progress must not be replaced by that of later runs.
  let isHandling = false;
  const showProgress = (step: string): void => void (isHandling || session.onProgress(step));

  function build(test: CourseTest): Promise<BuildResult> {
    const onDownload = (): void => showProgress(`downloading modules and building ${test.folder}`);
    if (!builds.has(test.folder)) {
      showProgress(`building ${test.folder}`);
      const variant = session.isRaced === true ? 'race' : 'plain';
      const options = { suite, test, toolchain, workFolder, onDownload, isVetted };
      builds.set(test.folder, buildTests({ ...options, variant }, interrupted));
    }
    return builds.get(test.folder)!;
  }

  async function run(_slot: unknown, planned: PlannedRun): Promise<FinishedRun> {
    const { test, seed } = planned;
    if (interrupted.aborted || !isWanted(test, outcomes.get(test)!)) return planned;
    const built = await build(test);
    if ('compileErrors' in built) return { ...planned, compileErrors: built.compileErrors };
    showProgress(`${test.name} seed ${seed}`);
    const folder = mkdtempSync(path.join(workFolder, 'run-'));
    const onProgress = (ms: number): void => showProgress(progressText(planned, ms, timeoutMs));
    const outcome = await runWatched(
      { suite, test, ...built, seed, timeoutMs, isStress, folder, onProgress },
      session,
      interrupted,
    );
    return outcome === undefined ? planned : { ...planned, finished: { outcome, folder } };
  }

  try {
    let compileErrors: string | undefined;
    const slots = Array.from({ length: jobs });
    const pausesAt = (one: FinishedRun): boolean => mustPauseAt(one, session);
    for await (const next of inOrder(slots, plannedRuns(session), run, pausesAt)) {
      const { test, finished } = next;
      const runs = outcomes.get(test)!;
      compileErrors ??= next.compileErrors;
      if (finished !== undefined && isWanted(test, runs)) {
        runs.push(finished.outcome);
        isHandling = true;
        await session.onRun(test, runs.at(-1)!, finished.folder);
        isHandling = false;
      }
      if (finished !== undefined) rmSync(finished.folder, { recursive: true, force: true });
      if (interrupted.aborted) {
        if (runs.length > 0) yield { test, runs };
        return;
      }
      if (!next.isLast) continue;
      yield { test, runs, compileErrors };
      if (interrupted.aborted) return;
      compileErrors = undefined;
    }
  } finally {
    rmSync(workFolder, { recursive: true, force: true });
  }
}

/** The caller may also skip the tests after a stalled one, and each of them could take minutes. */
function mustPauseAt({ finished }: FinishedRun, { pausesAtFailure }: TestSession): boolean {
  if (finished === undefined) return false;
  const { outcome } = finished;
  return isStalled(outcome) || (pausesAtFailure === true && outcome.status === 'failed');
}

function progressText({ test, seed }: PlannedRun, ms: number, timeoutMs: number): string {
  const [seconds, secondsMax] = [Math.floor(ms / 1000), timeoutMs / 1000];
  return `${test.name} seed ${seed}: ${seconds} of at most ${secondsMax} s simulated`;
}

/** Runs a test, and finds a timeout with which it can be explained if it does not end. */
async function runWatched(
  run: TestRun,
  session: TestSession,
  interrupted: AbortSignal,
): Promise<SeedOutcome | undefined> {
  const startedMs = performance.now();
  let shortTimeoutMs: number | undefined;
  const onProgress = (ms: number): void => {
    if (performance.now() - startedMs >= SHORT_RUN_MS)
      shortTimeoutMs ??= 100 * Math.ceil((ms + 1) / 100);
    run.onProgress?.(ms);
  };
  const outcome = await runConfirmed({ ...run, onProgress }, interrupted);
  if (outcome === undefined)
    session.onUnfinished?.({ test: run.test, seed: run.seed, shortTimeoutMs });
  return outcome?.stop === 'work' ? { ...outcome, shortTimeoutMs } : outcome;
}

/**
 * Runs a test. A timeout that the slowed clients may have caused counts as a failure only if the
 * seed also fails with clients at their real speed.
 */
async function runConfirmed(
  run: TestRun,
  interrupted: AbortSignal,
): Promise<SeedOutcome | undefined> {
  const { seed } = run;
  const slowed = await runTest(run, interrupted);
  if (slowed?.mayDependOnPacing !== true) return slowed && { ...slowed, seed };
  const folder = mkdtempSync(path.join(run.folder, 'confirmation-'));
  const real = await runTest({ ...run, folder, pace: 'real' }, interrupted);
  return real && { ...confirmedOutcome(slowed, real), seed };
}

/** Combines a timeout with slowed clients and the outcome of the same seed at their real speed. */
export function confirmedOutcome(
  slowed: TestOutcome,
  real: TestOutcome,
): Omit<SeedOutcome, 'seed'> {
  if (real.status === 'passed') return { ...real, pacedFailure: slowed };
  const note = real.status === 'failed' ? 'also fails' : 'is inconclusive';
  const reason = `${slowed.reason}; the seed ${note} if Faultlab does not slow the clients down`;
  return { ...slowed, status: real.status, reason };
}

const workFolders: string[] = [];

/**
 * Creates a temporary folder for builds and runs. The caller deletes it. If the process exits
 * first, as after a second Ctrl-C, the folder is deleted then.
 */
export async function makeWorkFolder(): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), 'faultlab-test-')).catch(rejectTemporaryFolder);
  if (workFolders.push(folder) === 1) {
    process.on('exit', () => {
      for (const one of workFolders) rmSync(one, { recursive: true, force: true, maxRetries: 3 });
    });
  }
  return folder;
}

function* plannedRuns(session: TestSession): Generator<PlannedRun> {
  for (const test of session.tests) {
    let previous: string | undefined;
    for (const seed of session.seedsOf(test)) {
      if (previous !== undefined) yield { test, seed: previous, isLast: false };
      previous = seed;
    }
    if (previous !== undefined) yield { test, seed: previous, isLast: true };
  }
}
