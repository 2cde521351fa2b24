/** The host's `node:readline`, except that it measures `crlfDelay` on the node's clock. */
import host from 'node:readline';
import hostPromises from 'node:readline/promises';
import { currentProcess } from '../runtime/current.ts';

interface LineReader {
  readonly crlfDelay: number;
}

/**
 * Node.js stores the time of a trailing CR, or 0, and subtracts it from the host's time when the
 * next chunk arrives. That clock cannot be replaced. The stored time is therefore replaced with one
 * that is infinitely recent or infinitely old, depending on the virtual time that has passed.
 */
function useVirtualClock(reader: LineReader): LineReader {
  const owner = currentProcess();
  const key = Object.getOwnPropertySymbols(reader).find((s) => s.description === '_sawReturnAt')!;
  let returnMs: number | undefined;
  return Object.defineProperty(reader, key, {
    set(hostMs: number) {
      returnMs = hostMs === 0 ? undefined : owner.nowMs;
    },
    get() {
      if (returnMs === undefined) return 0;
      return owner.nowMs - returnMs <= reader.crlfDelay ? Infinity : -Infinity;
    },
  });
}

function simulate(module: typeof host | typeof hostPromises): object {
  const handler: ProxyHandler<(...args: unknown[]) => LineReader | undefined> = {
    construct: (...args) => useVirtualClock(Reflect.construct(...args) as LineReader),
    // A subclass in the old style calls `Interface.call(this)`, which returns nothing.
    apply: (target, self: LineReader, args) => useVirtualClock(target.apply(self, args) ?? self),
  };
  return {
    ...module,
    Interface: new Proxy(module.Interface as never, handler),
    createInterface: new Proxy(module.createInterface as never, handler),
  };
}

export const readline: object = simulate(host);
export const readlinePromises: object = simulate(hostPromises);
