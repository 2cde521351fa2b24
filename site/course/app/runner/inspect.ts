/** The browser's version of the functions of `node:util` with which a recording reads values. */

export const types = {
  isMap: (value: unknown): value is Map<unknown, unknown> => value instanceof Map,
  isSet: (value: unknown): value is Set<unknown> => value instanceof Set,
  isPromise: (value: unknown): value is Promise<unknown> => value instanceof Promise,
  isNativeError: (value: unknown): value is Error => value instanceof Error,
  // A browser cannot recognize a proxy. If a trap changes the recorded run, its digest shows that.
  isProxy: (_value: unknown): boolean => false,
};

/** Formats a value in one line. Unlike Node.js, a browser cannot see if a promise is pending. */
export function inspect(value: unknown, _options?: object): string {
  try {
    const plain = (_key: string, one: unknown): unknown =>
      one instanceof Map || one instanceof Set ? [...one] : one;
    return value instanceof Error ? String(value) : (JSON.stringify(value, plain) ?? String(value));
  } catch {
    return Object.prototype.toString.call(value);
  }
}

export function formatWithOptions(_options: object, ...values: unknown[]): string {
  return values.map((value) => (typeof value === 'string' ? value : inspect(value))).join(' ');
}
