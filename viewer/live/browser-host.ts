import type { Host } from '../../sim/index.ts';

/** A callback that runs at the start of a new macrotask. */
type Task = () => void;

/**
 * Creates the simulator's host for a web worker. A message to itself is the only way for a worker
 * to start a macrotask without delay. The channel is created here, before the simulator's guards
 * forbid that.
 */
export function browserHost(): Host {
  const { port1, port2 } = new MessageChannel();
  let next: Task = () => {};
  port1.addEventListener('message', () => next());
  port1.start();
  // Bind the method now, because node code may run before it is called.
  const post = port2.postMessage.bind(port2, 0);
  const inNewTask = (task: Task): void => {
    next = task;
    post();
  };
  let stray: (event: PromiseRejectionEvent) => void = () => {};
  return {
    // A macrotask starts only when the microtask queue is empty.
    drain: inNewTask,
    // The browser reports an unhandled rejection in a task that it queues after the microtasks.
    // That task has run by the time the second of our tasks starts.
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
