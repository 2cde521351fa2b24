/** Ends code in the test's own thread if it loops forever, exhausts memory or outlives its test. */
import { createRequire } from 'node:module';
import { extname } from 'node:path';
import { nextTick } from 'node:process';
import { setImmediate } from 'node:timers';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { threadId, Worker } from 'node:worker_threads';
import type * as esbuild from 'esbuild';
import { leaveAllGuards, type Host, type World } from '../../../sim/index.ts';
import { isDebugged } from '../../../framework/nodejs/load/is-debugged.ts';
import type { Finding } from '../../../framework/definitions/define/verdict.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import type { RunOptions } from '../../../framework/harness/run/run-plan.ts';
import { killedFinding, outOfTimeFinding } from '../../../framework/loader/workers/killed-run.ts';
import { hangExcess } from '../../../framework/loader/workers/node-limits.ts';
import { ownFunctionsIn, withinStep } from '../../../framework/loader/workers/node-own-sources.ts';
import { realTimeMs } from '../../../framework/loader/workers/node-thread-time.ts';
import {
  watchdogMemory,
  WatchdogReader,
  WatchdogWriter,
} from '../../../framework/loader/workers/node-watchdog.ts';
import type { WatcherData } from './node-hang-watcher.ts';
import type { TestCall } from '../test-runner/node-test-runner.ts';
import { memoryUse, ThreadLimits, type MemoryUse } from './node-thread-limits.ts';

/** The options that supervised work must pass to `runPlan`. */
export type Watched = Pick<RunOptions, 'host' | 'monitor' | 'judging' | 'attach'>;

/** The work that the watcher follows. */
interface Supervised {
  readonly limits: ThreadLimits;
  /** False while the work has left the thread to other code. */
  isRunning: boolean;
  abandon(finding: Finding): void;
}

const memory = watchdogMemory();
const writer = new WatchdogWriter(memory);
const sharedInt = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));
const shared = {
  alarmMs: sharedInt(),
  alarmMb: sharedInt(),
  hangMs: sharedInt(),
  isQueued: sharedInt(),
  isOverflowed: sharedInt(),
};
// During a run, `Atomics.wait` and `nextTick` are simulated.
const { wait } = Atomics;
const tick = nextTick;
let watcher: Promise<Worker> | undefined;
let supervised: Supervised | undefined;
/** The tail of the queue of work. The watcher follows one run at a time. */
let lastWork: Promise<unknown> = Promise.resolve();

/** The memory that was in use at the first run of each call. */
const memoryBefore = new WeakMap<TestCall, MemoryUse>();

/**
 * Calls `work`, and abandons it if it exceeds `FAULTLAB_HANG_MS` or `FAULTLAB_MEMORY_MB`. If `call`
 * is stopped, the work's world ends early, and its result is meaningless.
 * @param onExcess returns the result of work that was abandoned, or throws
 */
export function withinLimits<T>(
  work: (watched: Watched) => T | Promise<T>,
  onExcess: (finding: Finding) => T,
  call?: TestCall,
): Promise<T> {
  const queuedAtMs = realTimeMs();
  const next = lastWork.then(async () => {
    if (call !== undefined) call.waitedMs += realTimeMs() - queuedAtMs;
    // At a breakpoint, code does not return for as long as the user looks at it.
    if (isDebugged()) return await work({ host: nodeHost() });
    const worker = await (watcher ??= startWatcher());
    // Once the watcher has terminated the code, only its message can keep this thread alive.
    worker.ref();
    const outcome = await supervise(work, call).finally(() => worker.unref());
    return 'excess' in outcome ? onExcess(outcome.excess) : outcome.value;
  });
  lastWork = next.catch(() => {});
  return next;
}

function supervise<T>(
  work: (watched: Watched) => T | Promise<T>,
  call: TestCall | undefined,
): Promise<{ readonly value: T } | { readonly excess: Finding }> {
  const before = (call && memoryBefore.get(call)) ?? memoryUse();
  if (call !== undefined) memoryBefore.set(call, before);
  const limits = new ThreadLimits(before);
  const real = nodeHost();
  let world: World | undefined;
  let hasStarted = false;
  return new Promise((resolve, reject) => {
    const end = (): void => {
      if (supervised !== own) return;
      supervised = undefined;
      Atomics.store(shared.alarmMs, 0, 0);
    };
    const own: Supervised = {
      limits,
      isRunning: true,
      abandon(excess) {
        end();
        host.runEnds();
        setImmediate(() => resolve({ excess }));
      },
    };
    const resume = (next: () => void): void => {
      abandonIfOverflowed();
      // The step loop may have queued its next turn before the work was abandoned.
      if (supervised === own) next();
    };
    const host: Host = {
      ...real,
      drain: (next) => real.drain(() => resume(next)),
      yield(next) {
        const yieldedAtMs = realTimeMs();
        own.isRunning = false;
        real.yield(() => {
          if (supervised !== own) return;
          own.isRunning = true;
          if (call !== undefined) call.waitedMs += realTimeMs() - yieldedAtMs;
          if (call?.isStopped === true) world?.kernel.fail('crash', 'stopped', call.stopReason);
          // Code with a full stack is terminated before `forgetAsyncScopes`. Node survives that in
          // a tick, but not in the callback of `setImmediate`.
          tick(resume, next);
        });
      },
      runStarts: (listener) => real.runStarts(listener).then(() => void (hasStarted = true)),
      runEnds() {
        if (hasStarted) real.runEnds();
        hasStarted = false;
      },
    };
    const { monitor, judging } = writer;
    const start = async (): Promise<{ value: T }> => ({
      value: await work({ host, monitor, judging, attach: (started) => (world = started) }),
    });
    supervised = own;
    writer.loading();
    Atomics.store(shared.alarmMb, 0, limits.alarmMb);
    Atomics.store(shared.hangMs, 0, limits.hangMs);
    Atomics.store(shared.alarmMs, 0, limits.alarmMs);
    // Terminating code discards the queued microtasks too, so the work gets its own macrotask.
    host.yield(() => void start().finally(end).then(resolve, reject));
  });
}

/** Resolves once the watcher is running, because code could fill the heap before that. */
function startWatcher(): Promise<Worker> {
  // V8's unrolling can remove the check for interrupts from a loop.
  setFlagsFromString('--no-turboshaft-loop-unrolling');
  // A test runner may load this module several times in one thread.
  const key = `faultlab.interrupt.${realTimeMs()}`;
  const handler = `globalThis[Symbol.for('${key}')]`;
  const workerData: WatcherData = { memory, ...shared, threadId, handler };
  const isBuilt = extname(import.meta.url) === '.js';
  const code = isBuilt ? new URL('./node-hang-watcher.js', import.meta.url) : compiledWatcher();
  // By default a thread reserves so much address space that it may exceed `ulimit -v`.
  const resourceLimits = { codeRangeSizeMb: 16 };
  const worker = new Worker(code, { workerData, execArgv: [], eval: !isBuilt, resourceLimits });
  const value = (heldMs: number): void => interrupted(worker, heldMs);
  Object.defineProperty(globalThis, Symbol.for(key), { value });
  return new Promise<void>((resolve) => {
    worker.on('error', ({ message }: Error) => {
      const text = `Endless loops and exhausted memory cannot be detected: ${message}`;
      process.emitWarning(text, 'Faultlab');
      resolve();
    });
    worker.once('message', () => resolve());
    worker.on('message', abandonIfOverflowed);
  }).then(() => worker);
}

/** Compiles the watcher's sources, because a test runner's loader may not reach a new thread. */
function compiledWatcher(): string {
  const { buildSync } = createRequire(import.meta.url)('esbuild') as typeof esbuild;
  const entryPoints = [fileURLToPath(new URL('./node-hang-watcher.ts', import.meta.url))];
  const built = buildSync({ entryPoints, bundle: true, platform: 'node', write: false });
  return built.outputFiles[0]!.text;
}

/** Runs on top of the interrupted code's stack, and tells the watcher whether to discard it. */
function interrupted(worker: Worker, heldMs: number): void {
  const work = supervised;
  const reader = new WatchdogReader(memory);
  // The memory or the time of another test must not fail the run.
  const excess = work?.isRunning === true ? work.limits.excess(heldMs, reader.factor) : undefined;
  if (work === undefined || excess === undefined) {
    if (work !== undefined) Atomics.store(shared.alarmMs, 0, work.limits.alarmMs);
    return worker.postMessage(false);
  }
  leaveAllGuards();
  // The frames above the inspector's expression are this module's own.
  const frames = (new Error('interrupted').stack ?? '').split('\n');
  const below = frames.slice(frames.findIndex((at) => at.includes('<anonymous>:1:')) + 1);
  const [seen, stack] = [reader.lastSeen(), below.join('\n')];
  const own = seen.check === undefined ? undefined : ownFunctionsIn([stack]);
  if (seen.isInStep === true) work.abandon(killedFinding(seen, excess, withinStep(stack)));
  else if (excess.limitMs !== undefined && own !== undefined)
    work.abandon({ ...outOfTimeFinding(seen, excess.limitMs, own), stack });
  else work.abandon(killedFinding(seen, excess, stack));
  forgetAsyncScopes();
  worker.postMessage(true);
  wait(shared.isQueued, 0, 0, 10_000);
  Atomics.store(shared.isQueued, 0, 0);
}

/** Ends the work whose code the watcher has terminated while its stack was full. */
function abandonIfOverflowed(): void {
  if (shared.isOverflowed[0] === 0) return;
  Atomics.store(shared.isOverflowed, 0, 0);
  leaveAllGuards();
  const reader = new WatchdogReader(memory);
  const excess = hangExcess(reader.factor * Atomics.load(shared.hangMs, 0));
  const advice = 'Its stack was full, so look for a recursion that catches its own overflow';
  const what = `${excess.what}. ${advice}`;
  supervised?.abandon(killedFinding(reader.lastSeen(), { ...excess, what }, ''));
  forgetAsyncScopes();
}

/**
 * Empties Node's stack of async scopes. Node aborts if a scope is left without being closed, which
 * happens when the stack is discarded. Only its handler of uncaught errors resets the scopes.
 */
function forgetAsyncScopes(): void {
  const { _fatalException: handleUncaught } = process as { _fatalException?(error: Error): void };
  const isCaptured = process.hasUncaughtExceptionCaptureCallback();
  if (!isCaptured) process.setUncaughtExceptionCaptureCallback(() => {});
  handleUncaught?.(new Error('Faultlab has interrupted the code under test'));
  if (!isCaptured) process.setUncaughtExceptionCaptureCallback(null);
}
