/**
 * The thread that watches a test's thread for an endless loop and for exhausted memory. It
 * interrupts that thread through the inspector, which is the only way to stop code that runs in
 * another thread without ending it. The interrupted thread then decides whether its code must end.
 */
import { Session } from 'node:inspector';
import { parentPort, workerData } from 'node:worker_threads';
import {
  clocksOf,
  LOOK_MS,
  realTimeMs,
  ThreadTime,
} from '../../framework/loader/workers/node-thread-time.ts';
import { WatchdogReader } from '../../framework/loader/workers/node-watchdog.ts';

/** The data that the watcher is started with. All arrays have one element in shared memory. */
export interface WatcherData {
  readonly memory: SharedArrayBuffer;
  /** The CPU time of one event at which to interrupt, in ms. It is 0 between runs. */
  readonly alarmMs: Int32Array;
  /** The resident size of the process at which to interrupt, in MB. */
  readonly alarmMb: Int32Array;
  /** Set to 1 once the command that terminates the code is queued. */
  readonly isQueued: Int32Array;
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

const { memory, alarmMs, alarmMb, isQueued, threadId, handler } = workerData as WatcherData;
const watchdog = new WatchdogReader(memory);
const time = new ThreadTime(() => clocksOf(watchdog.systemThreadId));
let heldMs = 0;
let isInterrupting = false;
let checked = { sizeMb: 0, atMs: 0 };

setInterval(() => (heldMs = watchdog.heldMs(time.look())), LOOK_MS);
setInterval(() => {
  const limitMs = Atomics.load(alarmMs, 0);
  if (limitMs === 0 || isInterrupting) return;
  const now = { sizeMb: process.memoryUsage.rss() / 2 ** 20, atMs: realTimeMs() };
  const isDue = now.sizeMb > checked.sizeMb + RECHECK_MB || now.atMs > checked.atMs + RECHECK_MS;
  checked.sizeMb = Math.min(checked.sizeMb, now.sizeMb);
  if (heldMs < limitMs && !(isDue && now.sizeMb > Atomics.load(alarmMb, 0))) return;
  checked = now;
  interrupt();
}, POLL_MS);
parentPort!.postMessage('ready');

type Send = (method: string, params: object, id: number) => void;

function interrupt(): void {
  isInterrupting = true;
  const session = new Session();
  const onReply = (id: number | undefined): void => {
    if (id !== 2) return;
    session.disconnect();
    isInterrupting = false;
  };
  session.connectToMainThread();
  if (threadId === 0)
    return ask((method, params, id) => session.post(method, params, () => onReply(id)));
  // A test that runs in a worker is reached through the main thread.
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (!workerInfo.title.startsWith(`[worker ${threadId}]`)) return;
    ask((method, params, id) => {
      const message = JSON.stringify({ id, method, params });
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    });
  });
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) =>
    onReply((JSON.parse(params.message) as { id?: number }).id),
  );
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
}

/**
 * Sends two commands. If the second terminates the code, the test's thread waits in the first until
 * the second is queued, so that the code cannot continue between them.
 */
function ask(send: Send): void {
  heldMs = watchdog.heldMs(time.look());
  send('Runtime.evaluate', { expression: `${handler}(${heldMs})` }, 1);
  heldMs = 0;
  parentPort!.once('message', (mustEnd: boolean) => {
    send(mustEnd ? 'Runtime.terminateExecution' : 'Runtime.getIsolateId', {}, 2);
    if (!mustEnd) return;
    setTimeout(() => {
      Atomics.store(isQueued, 0, 1);
      Atomics.notify(isQueued, 0);
    }, LOOK_MS);
  });
}
