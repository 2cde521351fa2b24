import { isComposite } from '../../common/decoded.ts';

/**
 * The members that the object returned by a user's factory function must have, as paths such as
 * `handlers.get`. `handlers` is an object, and every other member is a function.
 */
export type Contract = readonly string[];

type Make = (...args: never[]) => unknown;

/** Returns true for a `Rebuildable` factory (raft/factory.ts), but not for a wrapper of one. */
export function isBuiltFromParts(make: object): boolean {
  return 'self' in make && make.self === make;
}

/**
 * Wraps a layer's factory so that it throws a clear error if its result lacks a required member.
 * @param frame the factory's location, formatted as a stack frame
 */
export function completing(
  name: string,
  make: unknown,
  contract: Contract,
  frame: string | undefined,
): unknown {
  if (typeof make !== 'function' || isBuiltFromParts(make)) return make;
  const refuse = (message: string): never => {
    const error = new TypeError(message);
    // The factory has already returned, so add its location to the stack by hand.
    if (frame !== undefined) error.stack = `TypeError: ${message}\n${frame}`;
    throw error;
  };
  const complete = (...args: never[]): unknown => {
    if (isClass(make))
      refuse(`${name} is a class; export a function that creates an instance instead`);
    const made = (make as Make)(...args);
    const lacking = contract.find((path) => !has(made, path));
    if (lacking === undefined) return made;
    const wanted = `${name} must return {${contract.join(', ')}}`;
    if (made instanceof Promise) return refuse(`${wanted}, not a promise: it cannot be async`);
    return refuse(
      isComposite(made) ? `${wanted}, but ${lacking} is missing` : `${wanted}, not ${String(made)}`,
    );
  };
  // Copy any properties of the factory function to its wrapper.
  return Object.assign(complete, make);
}

/**
 * If the user exports a plain object with only some of a protocol's functions, fills in the rest
 * from the reference implementation (`ours`). Any other export is returned unchanged.
 */
export function withOurRules(given: unknown, ours: unknown): unknown {
  const isTable = isComposite(given) && isComposite(ours) && given.constructor === Object;
  return isTable ? { ...ours, ...given } : given;
}

function has(made: unknown, path: string): boolean {
  let value = made;
  for (const key of path.split('.')) {
    if (!isComposite(value)) return false;
    value = value[key];
  }
  return path === 'handlers' ? isComposite(value) : typeof value === 'function';
}

/**
 * Returns true for a class. Calling one without `new` throws an error without a useful location.
 */
export function isClass(make: unknown): boolean {
  return typeof make === 'function' && /^class\b/.test(String(make));
}
