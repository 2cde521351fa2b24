/**
 * Replaces, until the end of a run, the members through which Node's own classes reach the host's
 * clock, randomness or terminal. No guard covers these members, unlike those of `stand-ins.ts`.
 */
import { atRunEnd } from '../running-node.ts';

interface Hook {
  readonly object: object;
  readonly key: string | symbol;
  readonly simulated: (this: never, ...args: never[]) => unknown;
  /** True to install `simulated` itself, because code compares it by identity. */
  readonly isClass?: boolean;
}

const hooks: Hook[] = [];
let areInstalled = false;

/** Registers the simulated version of a method or of a getter. */
export function addHostHook(object: object, key: Hook['key'], simulated: Hook['simulated']): void {
  hooks.push({ object, key, simulated });
}

/**
 * Makes a simulated class the `constructor` of the prototype that it shares with the host's class.
 * Otherwise `new date.constructor()` would read the host's clock.
 */
export function addConstructorHook(simulatedClass: unknown): void {
  const simulated = simulatedClass as Hook['simulated'];
  hooks.push({
    object: simulated.prototype as object,
    key: 'constructor',
    simulated,
    isClass: true,
  });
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
  for (const { object, key, simulated, isClass = false } of hooks) {
    const original = Object.getOwnPropertyDescriptor(object, key)!;
    const slot = original.get === undefined ? 'value' : 'get';
    function hook(this: unknown, ...args: unknown[]): unknown {
      return Reflect.apply(applies() ? simulated : (original[slot] as () => unknown), this, args);
    }
    Object.defineProperty(object, key, { ...original, [slot]: isClass ? simulated : hook });
    atRunEnd(() => Object.defineProperty(object, key, original));
  }
}
