/** Examines the values of user code on any platform. Node.js can see more than a browser can. */

/** Tests the kind of a value. In Node.js, no test runs any of the user's code. */
interface TypeTests {
  isMap(value: unknown): value is Map<unknown, unknown>;
  isSet(value: unknown): value is Set<unknown>;
  isPromise(value: unknown): value is Promise<unknown>;
  /** Always false in a browser. If a trap changes a recorded run, the run's digest shows that. */
  isProxy(value: unknown): boolean;
}

interface NodeUtil {
  readonly types: TypeTests;
  inspect(value: unknown, options: object): string;
  formatWithOptions(options: object, ...values: unknown[]): string;
}

const { process: host } = globalThis as { process?: { getBuiltinModule?(name: string): unknown } };
const util = host?.getBuiltinModule?.('node:util') as NodeUtil | undefined;

export const types: TypeTests = util?.types ?? {
  isMap: (value) => value instanceof Map,
  isSet: (value) => value instanceof Set,
  isPromise: (value) => value instanceof Promise,
  isProxy: () => false,
};

/** Returns true if a promise is known to be pending. A browser does not reveal that. */
export function isKnownToBePending(promise: object): boolean {
  const text = util?.inspect(promise, { depth: 0, customInspect: false });
  return /^Promise \{\s+<pending>/.test(text ?? '');
}

/** Formats the arguments of `console.log` as Node.js does, in one line. Undefined in a browser. */
export function nodeLogLine(values: readonly unknown[]): string | undefined {
  return util?.formatWithOptions({ breakLength: Infinity }, ...values);
}

/** Stands for a value that cannot be read without running the user's code. */
export const UNREADABLE: unique symbol = Symbol('unreadable');

/** Returns the value of a property, or {@link UNREADABLE} if it has a getter or a proxy. */
export function propertyValue(object: unknown, key: unknown): unknown {
  // Reading an error's stack calls `Error.prepareStackTrace`.
  if (Object(key) === key || (key === 'stack' && Error.isError(object))) return UNREADABLE;
  for (let at = object; Object(at) === at; at = Object.getPrototypeOf(at)) {
    if (types.isProxy(at)) return UNREADABLE;
    const property = Object.getOwnPropertyDescriptor(at, key as PropertyKey);
    if (property !== undefined) return 'value' in property ? property.value : UNREADABLE;
  }
  return undefined;
}

/** Returns true for a promise whose `then` runs none of the user's code. */
export function isPlainPromise(value: unknown): value is Promise<unknown> {
  if (!types.isPromise(value) || Object.hasOwn(value, 'constructor')) return false;
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype !== null && classOf(prototype) === 'Promise';
}

/** Returns the name of the class with this prototype. */
export function classOf(prototype: object): string {
  if (types.isProxy(prototype)) return 'object';
  const maker: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  if (typeof maker !== 'function' || types.isProxy(maker)) return 'object';
  const name: unknown = Object.getOwnPropertyDescriptor(maker, 'name')?.value;
  return typeof name === 'string' && name !== '' ? name.replace(/^_|(?<=[a-z])\d$/g, '') : 'object';
}
