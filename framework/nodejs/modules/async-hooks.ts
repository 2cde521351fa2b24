/** Simulates `node:async_hooks`. Contexts follow promises, ticks, timers and file operations. */
import host from 'node:async_hooks';
import { atRunEnd, runningNode } from '../running-node.ts';
import { currentProcess } from '../runtime/current.ts';
import { simulateModule } from '../runtime/unsupported.ts';

/** The instances that hold a context in the current run. */
const enabled = new Set<AsyncLocalStorage>();

class AsyncLocalStorage extends host.AsyncLocalStorage<unknown> {
  constructor(...args: []) {
    super(...args);
    currentProcess().loop.tracksContext = true;
  }

  override run<R>(store: unknown, callback: (...args: never[]) => R, ...args: never[]): R {
    this.#track();
    return super.run(store, callback, ...args);
  }

  override enterWith(store: unknown): void {
    this.#track();
    super.enterWith(store);
  }

  #track(): void {
    currentProcess().loop.tracksContext = true;
    if (enabled.has(this) || runningNode() === undefined) return;
    enabled.add(this);
    // An enabled instance slows down every promise of the thread, and is never collected.
    atRunEnd(() => {
      enabled.delete(this);
      this.disable();
    });
  }
}

export const asyncHooks: object = simulateModule('async_hooks', host, { AsyncLocalStorage }, [
  'AsyncResource',
]);
