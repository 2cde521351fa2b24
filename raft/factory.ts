/**
 * The properties that the reference attaches to its factories and ports in labs 3 to 5, which tell
 * a scenario how to run them. Each `contract.ts` lists the properties that a solution may set.
 */

/**
 * Declares that a factory's servers create no promises, unless a layer below them does. The
 * simulator then skips the microtask queue after each event, which is many times faster.
 */
export function synchronous<Make extends object>(make: Make, isSynchronous: boolean = true): Make {
  return Object.assign(make, { isSynchronous });
}

/** A factory that a scenario can build again with one part replaced, to apply a setting. */
export type Rebuildable<Parts, Build> = Parts & {
  /** The function that has built the factory. With `--impl`, it may belong to another checkout. */
  readonly build: Build;
  /**
   * The factory itself. If a wrapper copies these properties, its `self` is another function. The
   * wrapper is then not built again, because that would discard its code.
   */
  readonly self: object;
};

/** Records on a factory that `build` has made it from `parts`. */
export function rebuildable<Make extends object, Parts extends object, Build>(
  make: Make,
  build: Build,
  parts: Parts,
): Make & Rebuildable<Parts, Build> {
  return Object.assign(make, parts, { build, self: make });
}

/** The times that a port uses. A setting replaces a port only if they are the default ones. */
export interface PortTimes {
  /** The range from which the port draws election timeouts. */
  readonly rangeMs?: readonly [number, number];
  /** The time after which the port abandons a call. */
  readonly timeoutMs?: number;
}
