/** Ties each call of `faultlab/testing` to its test, so that neither outlives the other. */
import { randomBytes } from 'node:crypto';
import { writeSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import { describeThrown } from '../../../sim/index.ts';
import { updateLibrary } from './node-current-library.ts';
import {
  adaptAssertions,
  runningVitest,
} from '../../../framework/loader/user-code/node-vitest-module.ts';
import { realTimeMs } from '../../../framework/loader/workers/node-thread-time.ts';
import { reportingFiles } from './node-vitest-files.ts';
import { callingTask, isConcurrent, timeLeftMs, type VitestTask } from './node-vitest.ts';

/** Thrown if a call's test has ended, or if its signal is aborted. */
export class Stopped extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'AbortError';
  }
}

/** The option with which a function of `faultlab/testing` passes its call on to each run. */
export interface InCall {
  readonly call?: TestCall | undefined;
}

/** The random seed of each test, and the repetition that it was drawn for. */
const seeds = new WeakMap<VitestTask, { readonly repeat: number; readonly seed: string }>();

/** One call of a function of `faultlab/testing`. */
export class TestCall {
  /** The timeout of the call's test. Infinity if it is not known. */
  readonly timeoutMs: number;
  /** The value of `realTimeMs()` at which the test times out. */
  readonly timesOutAtMs: number;
  /** True if other tests may run during the call. */
  readonly isConcurrent: boolean;
  /** The wall time during which the call's runs have left the thread to other work. */
  waitedMs = 0;
  /** Set once the call only finishes a failure's report, whose runs must not be stopped. */
  isReporting = false;
  /** Returns true if the call's caller is known to have given up on it. Default: it is not. */
  isAbandoned: () => boolean = () => false;
  /** True if the call is one run, which a property of fast-check may repeat. Default: false. */
  isSingleRun = false;
  /** Set by the test's last hook. */
  hasTestEnded = false;
  private readonly task: VitestTask | undefined;
  private readonly testSignal: AbortSignal | undefined;
  private readonly ownSignal: AbortSignal | undefined;

  constructor(task?: VitestTask, signal?: AbortSignal) {
    const testSignal = task?.context?.signal;
    this.task = task;
    this.isConcurrent = isConcurrent(task);
    this.timeoutMs = task?.timeout || Infinity;
    this.timesOutAtMs = task === undefined ? Infinity : realTimeMs() + timeLeftMs(task);
    // The signal of a test that has timed out stays aborted in its `afterEach` hooks.
    this.testSignal = testSignal?.aborted === true ? undefined : testSignal;
    this.ownSignal = signal === testSignal ? undefined : signal;
  }

  /** True once the call's test has timed out, was cancelled or has returned. */
  get isOrphaned(): boolean {
    const hasEnded = this.hasTestEnded || this.task?.result?.duration !== undefined;
    return hasEnded || this.testSignal?.aborted === true;
  }

  /** A clause that says why the call must stop. Undefined if it may continue. */
  get stopReason(): string | undefined {
    if (this.testSignal?.aborted === true) {
      const isTimeout = /timed out/.test(describeThrown(this.testSignal.reason).message);
      return isTimeout ? 'the test timed out' : 'the test was cancelled';
    }
    if (this.ownSignal?.aborted === true)
      return `its signal was aborted (${describeThrown(this.ownSignal.reason).message})`;
    return this.isOrphaned ? 'the test ended' : undefined;
  }

  /** True if the call's runs must end now. */
  get isStopped(): boolean {
    return !this.isReporting && this.stopReason !== undefined;
  }

  /** Returns a random seed. A retry gets the same seed, because another could hide the failure. */
  randomSeed(): string {
    const { task } = this;
    const drawn = { repeat: task?.result?.repeatCount ?? 0, seed: randomBytes(4).toString('hex') };
    if (task?.context === undefined) return drawn.seed;
    if (seeds.get(task)?.repeat !== drawn.repeat) seeds.set(task, drawn);
    return seeds.get(task)!.seed;
  }
}

interface PendingCall {
  readonly name: string;
  readonly outcome: Promise<unknown>;
}

/** The calls whose outcome each test has not received. */
const pendingCalls = new WeakMap<VitestTask, Map<TestCall, PendingCall>>();

/** True until the warning about a sandbox has been printed. */
let isSandboxUnreported = runInThisContext('globalThis') !== globalThis;

/** Set if the test has imported a clone's dist/, which lacks the latest edits. */
const staleBuild = updateLibrary();

/** Prints at once. Runners buffer the console, and drop it if the test times out. */
export function printNow(text: string): void {
  try {
    writeSync(2, `faultlab: ${text}\n`);
  } catch {
    // A full or closed pipe must not change the test's result.
  }
}

/**
 * Runs a function of `faultlab/testing`. If its Vitest test ends first, the function is stopped,
 * and the test reports its error.
 * @param work receives `options` with the call added, and must pass them to each run
 */
export async function awaitedInTest<Options extends { signal?: AbortSignal | undefined }, T>(
  name: string,
  options: Options,
  work: (options: Options & { readonly call: TestCall }) => Promise<T>,
): Promise<T> {
  if (staleBuild !== undefined) throw new Error(`${name}: ${staleBuild}`);
  reportSandbox();
  const vitest = runningVitest();
  if (vitest !== undefined) adaptAssertions(vitest);
  const task = callingTask();
  const call = new TestCall(task, options.signal);
  const outcome = reportingFiles(work({ ...options, call }));
  const pending = task && pendingOf(task);
  pending?.set(call, { name, outcome });
  await outcome.catch(() => {});
  if (!call.isOrphaned) pending?.delete(call);
  // Nothing may be waiting for the call of a test that has returned, so a rejection would go
  // unhandled. If a single run rejected, fast-check would start to shrink during the next test.
  else if (call.isSingleRun || call.stopReason === 'the test ended') await new Promise(() => {});
  return await outcome;
}

function pendingOf(task: VitestTask): Map<TestCall, PendingCall> | undefined {
  if (task.context === undefined || pendingCalls.has(task)) return pendingCalls.get(task);
  const pending = new Map<TestCall, PendingCall>();
  try {
    task.context.onTestFinished(() => stopCalls(task, pending), Infinity);
  } catch {
    // The caller is itself such a hook, which cannot add another.
    return undefined;
  }
  pendingCalls.set(task, pending);
  return pending;
}

/** Waits until the calls of a test that has ended have stopped, and reports why they did. */
async function stopCalls(task: VitestTask, pending: Map<TestCall, PendingCall>): Promise<void> {
  pendingCalls.delete(task);
  for (const call of pending.keys()) call.hasTestEnded = true;
  const calls = [...pending.values()];
  const [forgotten] = [...pending].flatMap(([call, { name }]) => (call.isAbandoned() ? [] : name));
  const errors: unknown[] = [];
  for (const { outcome } of calls) await outcome.catch((error: unknown) => errors.push(error));
  if (task.result?.state === 'pass') {
    if (forgotten === undefined) return;
    const text = `The test ended while ${forgotten} was running. Await or return its promise.`;
    throw new Error(text, errors.length > 0 ? { cause: errors[0] } : {});
  }
  // A cancelled test counts as skipped, and an error would turn it into a failure.
  if (task.result?.state === 'fail' && errors.length > 0) throw errors[0];
  for (const error of errors) printNow(describeThrown(error).message);
}

/** Jest gives tests copies of `process` and `globalThis`, but Faultlab must hook the real ones. */
function reportSandbox(): void {
  if (!isSandboxUnreported) return;
  isSandboxUnreported = false;
  printNow(
    [
      "Jest and Vitest's vm pools are not supported, because they run tests in a sandbox.",
      'Endless loops, unhandled rejections and real clocks or randomness may go unreported, and',
      "simulated Node.js runs differently. Use node:test, or Vitest's default pool.",
    ].join('\n  '),
  );
}
