/**
 * The thread that watches a test's thread for an endless loop. It interrupts the loop through the
 * inspector, which is the only way to stop code that runs in another thread without ending it.
 */
import { Session } from 'node:inspector';
import { workerData } from 'node:worker_threads';
import { clocksOf, LOOK_MS, ThreadTime } from '../harness/workers/node-thread-time.ts';
import { WatchdogReader } from '../harness/workers/node-watchdog.ts';

/** The data that the watcher is started with. */
export interface WatcherData {
  readonly memory: SharedArrayBuffer;
  /** The current limit in ms (0 between runs), and the flag that `sendBoth` sets. */
  readonly flags: Int32Array;
  /** Node's ID of the test's thread. */
  readonly threadId: number;
  /** The expression that makes the test's thread abandon its run. */
  readonly expression: string;
}

const { memory, flags, threadId, expression } = workerData as WatcherData;
const watchdog = new WatchdogReader(memory);
const time = new ThreadTime(() => clocksOf(watchdog.systemThreadId));

setInterval(() => {
  const heldMs = watchdog.heldMs(time.look());
  const limitMs = Atomics.load(flags, 0);
  if (limitMs === 0 || heldMs < limitMs) return;
  Atomics.store(flags, 0, 0);
  interrupt();
}, LOOK_MS);

/**
 * Sends the two commands. The test's thread waits in the first until the flag says that the second
 * is queued, so that the loop cannot continue between them.
 */
function sendBoth(send: (method: string, params: object, id: number) => void): void {
  send('Runtime.evaluate', { expression }, 1);
  send('Runtime.terminateExecution', {}, 2);
  setTimeout(() => {
    Atomics.store(flags, 1, 1);
    Atomics.notify(flags, 1);
  }, LOOK_MS);
}

function interrupt(): void {
  const session = new Session();
  session.connectToMainThread();
  if (threadId === 0) {
    sendBoth((method, params, id) =>
      session.post(method, params, () => id === 2 && session.disconnect()),
    );
    return;
  }
  // A test that runs in a worker is reached through the main thread.
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (!workerInfo.title.startsWith(`[worker ${threadId}]`)) return;
    sendBoth((method, params, id) => {
      const message = JSON.stringify({ id, method, params });
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    });
  });
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
    if ((JSON.parse(params.message) as { id?: number }).id === 2) session.disconnect();
  });
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
}
