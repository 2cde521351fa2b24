import { runMicrotasks } from './microtasks.ts';
import type { SimulatedProcess } from './simulated-process.ts';

/**
 * Calls `before` at the start of each event of a process's node, and `after` at the end. This
 * includes the events that `env` starts without going through the event loop.
 */
export function followEvents(
  { incarnation: life, world }: SimulatedProcess,
  before: () => void,
  after: () => void,
): void {
  let observer: (() => void) | undefined;
  const afterEvent = (): void => {
    after();
    if (!life.alive) return;
    // The callbacks of the process may have changed its state since the kernel's own call.
    life.inspector?.();
    observer?.();
  };
  // The scenario may install its own observer at any time, which replaces this one.
  const observe = (): void => {
    if (life.afterwards === afterEvent) return;
    observer = life.afterwards;
    world.observe(life.id, afterEvent);
  };
  // A slowdown of 0 µs does not change the run, and is called before each event.
  const stop = world.machine(life.id).slowDown(() => {
    // Report the rejections of other nodes first, so that this node is not blamed for them.
    runMicrotasks();
    observe();
    before();
    return 0;
  });
  life.crashListeners.add({ ownerDied: stop });
  observe();
}
