import type { Host } from '../../../sim/index.ts';

type Task = () => void;

/** The number of times that one message drains the microtask queue. */
const DRAINS_PER_MESSAGE = 128;

/**
 * Returns a function that runs a task once the microtask queue is empty. It takes one task at a
 * time. Posting to a MessageChannel is the only way to start a macrotask without a delay, but costs
 * more than a typical event. A browser also empties the microtask queue after each listener, so
 * several listeners can share that cost.
 * @param listeners 1 to run each task in a new macrotask
 */
function scheduler(listeners: number): (task: Task) => void {
  const { port1, port2 } = new MessageChannel();
  let next: Task | undefined;
  /** The listeners that have yet to receive the current message. */
  let left = 0;
  for (let i = 1; i <= listeners; i++) {
    port1.addEventListener('message', (event) => {
      const task = next;
      next = undefined;
      left = task === undefined ? 0 : listeners - i;
      if (task === undefined) event.stopImmediatePropagation();
      else task();
    });
  }
  port1.start();
  // Bind `postMessage` now, because the code under test could replace it before it is called.
  const post = port2.postMessage.bind(port2, 0);
  return (task) => {
    next = task;
    if (left === 0) post();
  };
}

/**
 * Creates the event loop adapter (`Host`) that the simulator needs in a web worker. It creates its
 * channels up front, because the simulator blocks such APIs during a run.
 */
export function browserHost(): Host {
  const inNewTask = scheduler(1);
  let stray: (event: PromiseRejectionEvent) => void = () => {};
  return {
    drain: scheduler(DRAINS_PER_MESSAGE),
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
