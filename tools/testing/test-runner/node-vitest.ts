/**
 * Reads the state of Vitest from its globals. Importing Vitest would make it a dependency of the
 * users of other test runners.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { realTimeMs } from '../../../framework/loader/workers/node-thread-time.ts';
import { runningVitest } from '../../../framework/loader/user-code/node-vitest-module.ts';

/** The parts of a test, suite or file that are used here. */
export interface VitestTask {
  /** Unique in the project, and the same in every run of an unchanged file. */
  readonly id?: string;
  readonly timeout?: number;
  readonly concurrent?: boolean;
  readonly suite?: VitestTask;
  readonly file?: VitestTask;
  readonly result?: {
    state: string;
    errors?: object[];
    readonly repeatCount?: number;
    /** Set once the task has ended. */
    readonly duration?: number;
  };
  readonly context?: {
    readonly signal: AbortSignal;
    onTestFinished(hook: () => Promise<void>, timeoutMs: number): void;
  };
}

/** A module as Vite has transformed it. */
export interface FetchedModule {
  readonly code?: string;
  readonly sourceMap?: string;
  /** The temporary file that contains the code, if it is not sent. */
  readonly tmp?: string;
}

/** The parts of the state of Vitest's worker that are used here. */
export interface VitestWorker {
  readonly current?: VitestTask;
  /** The running test file. */
  readonly filepath?: string;
  readonly config: {
    readonly root: string;
    readonly pool: string;
    readonly watch: boolean;
    readonly experimental?: { readonly viteModuleRunner?: boolean };
    readonly coverage?: { readonly enabled: boolean; readonly provider: string };
  };
  readonly environment: { readonly name: string; readonly viteEnvironment?: string };
  readonly moduleExecutionInfo: ReadonlyMap<string, { readonly startOffset: number }>;
  readonly rpc: {
    /** Makes a change of `file` rerun the test file `importer`. */
    ensureModuleGraphEntry(file: string, importer: string): Promise<void>;
    resolve(id: string, importer: string, environment: string): Promise<{ file: string } | null>;
    fetch(url: string, importer: undefined, environment: string): Promise<FetchedModule>;
  };
}

/** Returns undefined if the test runner is not Vitest. */
export function vitestWorker(): VitestWorker | undefined {
  return Reflect.get(globalThis, '__vitest_worker__') as VitestWorker | undefined;
}

/** Returns the modules that the running test file has mocked, as paths or built-in names. */
export function mockedModules(): string[] {
  const mocker = Reflect.get(globalThis, '__vitest_mocker__') as
    | { getMockerRegistry?(): { readonly registryById?: ReadonlyMap<string, unknown> } }
    | undefined;
  return [...(mocker?.getMockerRegistry?.().registryById?.keys() ?? [])];
}

/**
 * The concurrent test that the running code belongs to. Vitest's current test is only the one that
 * started last. The storage slows down promises, so it is off during all other tests.
 */
const concurrentTests = new AsyncLocalStorage<VitestTask>();

/**
 * The time at which each test's function started, and with it the timeout. Vitest's own start time
 * includes the `beforeEach` hooks and earlier attempts.
 */
const bodyStartsMs = new WeakMap<VitestTask, number>();

/** Returns the running test or suite that the caller belongs to, if that is known. */
export function callingTask(): VitestTask | undefined {
  const current = vitestWorker()?.current;
  const task = concurrentTests.getStore() ?? (isConcurrent(current) ? undefined : current);
  return task?.result !== undefined && task.result.duration === undefined ? task : undefined;
}

/** The work that is left for the end of each suite or file. */
const suiteEnds = new WeakMap<VitestTask, () => void>();

/**
 * Calls `check` when a suite or file has ended, and fails the suite if it throws. A hook would not
 * do, because Vitest accepts none while the suite runs.
 */
export function onSuiteFinished(suite: VitestTask, check: () => void): void {
  suiteEnds.set(suite, check);
}

function finishSuite(suite: VitestTask): void {
  try {
    suiteEnds.get(suite)?.();
  } catch (error) {
    const { name, message, stack } = error as Error;
    suite.result!.state = 'fail';
    (suite.result!.errors ??= []).push({ name, message, stack });
  }
}

/** Returns true if other tests may run at the same time as a task. */
export function isConcurrent(task: VitestTask | undefined): boolean {
  return task !== undefined && (task.concurrent === true || isConcurrent(task.suite));
}

/** Returns the time in ms until a test times out. Infinity if it has no timeout. */
export function timeLeftMs(task: VitestTask): number {
  const usedMs = realTimeMs() - (bodyStartsMs.get(task) ?? realTimeMs());
  const timeoutMs = task.timeout || Infinity;
  // A test that is still running after its timeout is in an `afterEach` hook, which has its own.
  return usedMs < timeoutMs ? timeoutMs - usedMs : timeoutMs;
}

interface VitestRunnerClass {
  readonly prototype: {
    onBeforeTryTask?: (test: VitestTask, ...rest: unknown[]) => unknown;
    onAfterRunSuite?: (suite: VitestTask) => unknown;
    /** If this is set, Vitest calls it instead of a test's function. */
    runTask?: (test: VitestTask) => unknown;
  };
  getTestFn(test: VitestTask): () => unknown;
}

/** Observes each attempt of a test, and each suite's end. A hook would apply to only one file. */
function followRunner(): void {
  const { TestRunner } = (runningVitest() ?? {}) as { TestRunner?: VitestRunnerClass };
  if (TestRunner?.prototype.onBeforeTryTask === undefined) return;
  const runner = TestRunner.prototype;
  const { onBeforeTryTask, onAfterRunSuite, runTask } = runner;
  runner.onBeforeTryTask = function (test, ...rest) {
    bodyStartsMs.delete(test);
    if (isConcurrent(test)) concurrentTests.enterWith(test);
    else concurrentTests.disable();
    return onBeforeTryTask!.call(this, test, ...rest);
  };
  runner.onAfterRunSuite = function (suite) {
    finishSuite(suite);
    return onAfterRunSuite?.call(this, suite);
  };
  runner.runTask = function (test) {
    bodyStartsMs.set(test, realTimeMs());
    return runTask === undefined ? TestRunner.getTestFn(test)() : runTask.call(this, test);
  };
}

followRunner();
