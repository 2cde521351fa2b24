/** Detects the ways in which a test runner can hide a failure. */
import { writeSync } from 'node:fs';
import { runInThisContext } from 'node:vm';

/** The parts of Vitest's current test that are used here. Importing Vitest would require it. */
interface VitestTest {
  readonly timeout?: number;
  readonly concurrent?: boolean;
  readonly result?: { readonly state: string; readonly startTime?: number };
  readonly context?: { onTestFinished?(hook: () => void): void };
}

/** The calls that each test has started and that have not ended, as their functions' names. */
const pendingCalls = new WeakMap<VitestTest, string[]>();

/** The clock as it was before a test installed fake timers. */
const { now: wallClockMs } = Date;

/** The time at which each test's previous attempt ended. Vitest's own start time spans retries. */
const attemptEndsMs = new WeakMap<VitestTest, number>();

/** True until the warning about a sandbox has been printed. */
let isSandboxUnreported = runInThisContext('globalThis') !== globalThis;

/** Prints at once. Runners buffer the console, and drop it if the test times out. */
export function printNow(text: string): void {
  try {
    writeSync(2, `faultlab: ${text}\n`);
  } catch {
    // A full or closed pipe must not change the test's result.
  }
}

/**
 * Runs a function of `faultlab/testing`. Under Vitest, the test fails if it ends first, because
 * Vitest would otherwise report a pass and stop the search.
 */
export async function awaitedInTest<T>(name: string, work: () => Promise<T>): Promise<T> {
  reportSandbox();
  const pending = pendingOfCurrentTest();
  pending.push(name);
  try {
    return await work();
  } finally {
    pending.splice(pending.indexOf(name), 1);
  }
}

/** Returns the running test, or undefined if the runner is not Vitest. */
export function currentTest(): VitestTest | undefined {
  const worker = Reflect.get(globalThis, '__vitest_worker__') as
    { current?: VitestTest } | undefined;
  return worker?.current;
}

/** Returns the time in ms until the running test times out. Infinity if that is not known. */
export function timeLeftInTestMs(): number {
  const test = currentTest();
  const timeoutMs = test?.timeout || Infinity;
  if (test?.result?.startTime === undefined) return timeoutMs;
  const usedMs = wallClockMs() - Math.max(test.result.startTime, attemptEndsMs.get(test) ?? 0);
  // The start time includes the `beforeEach` hooks, which have their own timeouts. If the test is
  // still running after its timeout, they must have taken that time.
  return usedMs < timeoutMs ? timeoutMs - usedMs : timeoutMs;
}

function pendingOfCurrentTest(): string[] {
  const test = currentTest();
  // Among concurrent tests, the current one need not be the caller.
  if (test === undefined || test.concurrent === true || test.result?.state !== 'run') return [];
  if (pendingCalls.has(test)) return pendingCalls.get(test)!;
  const pending: string[] = [];
  pendingCalls.set(test, pending);
  test.context?.onTestFinished?.(() => {
    pendingCalls.delete(test);
    attemptEndsMs.set(test, wallClockMs());
    if (pending.length === 0 || test.result?.state !== 'pass') return;
    throw new Error(`The test ended while ${pending[0]} was running. Await or return its promise.`);
  });
  return pending;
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
