import type { Host } from '../../sim/index.ts';

/** A callback that runs at the start of a new macrotask. */
type Task = () => void;

/**
 * Creates the event loop adapter (`Host`) that the simulator needs in a web worker. The adapter
 * starts macrotasks by posting to a MessageChannel, which is the only way to do so without a delay.
 * It creates the channel up front, because the simulator blocks such APIs during a run.
 */
export function browserHost(): Host {
  const { port1, port2 } = new MessageChannel();
  let next: Task = () => {};
  port1.addEventListener('message', () => next());
  port1.start();
  // Bind `postMessage` now, because the code under test could replace it before it is called.
  const post = port2.postMessage.bind(port2, 0);
  const inNewTask = (task: Task): void => {
    next = task;
    post();
  };
  let stray: (event: PromiseRejectionEvent) => void = () => {};
  return {
    // To drain the microtask queue, wait for a new macrotask, which starts only once it is empty.
    drain: inNewTask,
    // Wait for two macrotasks. The browser reports an unhandled rejection in a task of its own,
    // which may run after our first task but always runs before our second.
    yield: (task) => inNewTask(() => inNewTask(task)),
    runStarts(onStrayRejection) {
      stray = (event) => {
        event.preventDefault();
        onStrayRejection(event.reason);
      };
      addEventListener('unhandledrejection', stray);
      return Promise.resolve();
    },
    runEnds() {
      removeEventListener('unhandledrejection', stray);
    },
  };
}
