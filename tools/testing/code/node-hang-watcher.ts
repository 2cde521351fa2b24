/**
 * The thread that watches a test's thread for an endless loop and for exhausted memory. It
 * interrupts that thread through the inspector, which is the only way to stop code that runs in
 * another thread without ending it. The interrupted thread then decides whether its code must end.
 */
import { writeSync } from 'node:fs';
import { Session, type Runtime } from 'node:inspector';
import { parentPort, workerData } from 'node:worker_threads';
import {
  clocksOf,
  LOOK_MS,
  realTimeMs,
  ThreadTime,
} from '../../../framework/loader/workers/node-thread-time.ts';
import { WatchdogReader } from '../../../framework/loader/workers/node-watchdog.ts';
import {
  UNANSWERED_MS,
  uninterruptibleText,
} from '../../../framework/loader/workers/uninterruptible.ts';

/** The data that the watcher is started with. All arrays have one element in shared memory. */
export interface WatcherData {
  readonly memory: SharedArrayBuffer;
  /** The CPU time of one event at which to interrupt, in ms. It is 0 between runs. */
  readonly alarmMs: Int32Array;
  /** The resident size of the process at which to interrupt, in MB. */
  readonly alarmMb: Int32Array;
  /** Set to 1 once the command that terminates the code is queued. */
  readonly isQueued: Int32Array;
  /** The hang limit, in ms. */
  readonly hangMs: Int32Array;
  /** Set to 1 if the code is terminated without a call of the handler, as its stack is full. */
  readonly isOverflowed: Int32Array;
  /** Node's ID of the test's thread. */
  readonly threadId: number;
  /**
   * The function that the test's thread calls, with the CPU time of its current event. It must send
   * the watcher a message, which is true if the code is to be terminated.
   */
  readonly handler: string;
}

/** Code can fill the rest of a small heap in less than {@link LOOK_MS}. */
const POLL_MS = 20;

/** A large process is interrupted again once it has grown by this much, or after this time. */
const RECHECK_MB = 16;
const RECHECK_MS = 2000;

const { memory, alarmMs, alarmMb, isQueued, hangMs, isOverflowed, threadId, handler } =
  workerData as WatcherData;
const watchdog = new WatchdogReader(memory);
const time = new ThreadTime(() => clocksOf(watchdog.systemThreadId));
let heldMs = 0;
let isInterrupting = false;
/** The event's CPU time at which an interrupt that is still unanswered is reported, in ms. */
let overdueMs = Infinity;
let checked = { sizeMb: 0, atMs: 0 };

setInterval(() => (heldMs = watchdog.heldMs(time.look())), LOOK_MS);
setInterval(() => {
  const limitMs = Atomics.load(alarmMs, 0);
  if (heldMs >= overdueMs) reportUninterruptible();
  if (limitMs === 0 || isInterrupting) return;
  const now = { sizeMb: process.memoryUsage.rss() / 2 ** 20, atMs: realTimeMs() };
  const isDue = now.sizeMb > checked.sizeMb + RECHECK_MB || now.atMs > checked.atMs + RECHECK_MS;
  checked.sizeMb = Math.min(checked.sizeMb, now.sizeMb);
  if (heldMs < limitMs && !(isDue && now.sizeMb > Atomics.load(alarmMb, 0))) return;
  checked = now;
  interrupt();
}, POLL_MS);
parentPort!.postMessage('ready');

/** Prints directly, because the test's thread would have to forward this thread's stderr. */
function reportUninterruptible(): void {
  overdueMs = Infinity;
  const node = watchdog.lastSeen().node || 'the code under test';
  const text = uninterruptibleText(Atomics.load(hangMs, 0) * watchdog.factor);
  writeSync(2, `Faultlab: ${node} ${text}.\n`);
}

/** Sends a command to the test's thread, and resolves to its result. */
type Send = (method: string, params?: object) => Promise<unknown>;

function interrupt(): void {
  isInterrupting = true;
  const session = new Session();
  const askWith = (send: Send): void =>
    void ask(send).then(() => {
      session.disconnect();
      isInterrupting = false;
    });
  session.connectToMainThread();
  if (threadId === 0) {
    return askWith(
      (method, params) =>
        new Promise((resolve) => session.post(method, params, (_, result) => resolve(result))),
    );
  }
  // A test that runs in a worker is reached through the main thread.
  const waiting: ((result: unknown) => void)[] = [];
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (!workerInfo.title.startsWith(`[worker ${threadId}]`)) return;
    askWith(
      (method, params) =>
        new Promise((resolve) => {
          const message = JSON.stringify({ id: waiting.push(resolve), method, params });
          session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
        }),
    );
  });
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
    const { id = 0, result } = JSON.parse(params.message) as { id?: number; result?: unknown };
    waiting[id - 1]?.(result);
  });
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
}

/**
 * Calls the handler, and terminates the code if it says so. The test's thread then waits in the
 * handler until that command is queued, so that the code cannot continue in between.
 */
async function ask(send: Send): Promise<void> {
  const [askedAtMs, limitMs] = [watchdog.heldMs(time.look()), Atomics.load(hangMs, 0)];
  overdueMs = Math.max(limitMs, askedAtMs + UNANSWERED_MS);
  heldMs = 0;
  const answer = Promise.withResolvers<boolean | 'overflow'>();
  parentPort!.once('message', answer.resolve);
  void send('Runtime.evaluate', { expression: `${handler}(${askedAtMs})` }).then((result) => {
    if ((result as Runtime.EvaluateReturnType | undefined)?.exceptionDetails)
      answer.resolve('overflow');
  });
  const outcome = await answer.promise;
  parentPort!.off('message', answer.resolve);
  overdueMs = Infinity;
  if (outcome === true) {
    const terminated = send('Runtime.terminateExecution');
    setTimeout(() => {
      Atomics.store(isQueued, 0, 1);
      Atomics.notify(isQueued, 0);
    }, LOOK_MS);
    await terminated;
  } else if (outcome === 'overflow' && askedAtMs >= limitMs) {
    Atomics.store(isOverflowed, 0, 1);
    await send('Runtime.terminateExecution');
    parentPort!.postMessage('terminated');
  } else await send('Runtime.getIsolateId');
}
