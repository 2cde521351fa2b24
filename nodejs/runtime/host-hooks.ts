/**
 * Replaces, until the end of a run, the members through which Node's own classes reach the host's
 * clock, randomness or terminal. No guard covers these members, unlike those of `stand-ins.ts`.
 */
import { atRunEnd } from '../running-node.ts';

interface Hook {
  readonly object: object;
  readonly key: string;
  readonly simulated: (this: never, ...args: never[]) => unknown;
}

const hooks: Hook[] = [];
let areInstalled = false;

/** Registers the simulated version of a method or of a getter. */
export function addHostHook(object: object, key: string, simulated: Hook['simulated']): void {
  hooks.push({ object, key, simulated });
}

/** Returns true for a property that {@link installHostHooks} replaces. */
export function isHostHook(object: object, key: PropertyKey): boolean {
  return hooks.some((hook) => hook.object === object && hook.key === key);
}

/** @param applies returns true if the calling code belongs to a simulated process */
export function installHostHooks(applies: () => boolean): void {
  if (areInstalled) return;
  areInstalled = true;
  atRunEnd(() => (areInstalled = false));
  for (const { object, key, simulated } of hooks) {
    const original = Object.getOwnPropertyDescriptor(object, key)!;
    const slot = original.get === undefined ? 'value' : 'get';
    function hook(this: unknown, ...args: unknown[]): unknown {
      return Reflect.apply(applies() ? simulated : (original[slot] as () => unknown), this, args);
    }
    Object.defineProperty(object, key, { ...original, [slot]: hook });
    atRunEnd(() => Object.defineProperty(object, key, original));
  }
}
