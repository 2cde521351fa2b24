/** Simulates the globals `navigator` and `sessionStorage`. */
import { perProcess } from '../runtime/current.ts';
import { unsupported } from '../runtime/unsupported.ts';

export const navigator: Readonly<Record<string, unknown>> = {
  hardwareConcurrency: 1,
  language: 'en-US',
  languages: Object.freeze(['en-US']),
  platform: 'Linux x86_64',
  userAgent: `Node.js/${Number.parseInt(process.versions.node)}`,
  locks: {
    request: unsupported('navigator.locks.request'),
    query: unsupported('navigator.locks.query'),
  },
};

/** Returns the storage of the current process. It is in memory, and its items are properties. */
export const sessionStorage: () => object = perProcess(() => {
  const items = new Map<unknown, string>();
  const members = {
    get length() {
      return items.size;
    },
    key: (index: number) => [...items.keys()][index] ?? null,
    getItem: (key: unknown) => items.get(String(key)) ?? null,
    setItem: (key: unknown, value: unknown) => void items.set(String(key), String(value)),
    removeItem: (key: unknown) => void items.delete(String(key)),
    clear: () => items.clear(),
  };
  return new Proxy(Object.create(members) as object, {
    get: (target, key): unknown => (key in target ? Reflect.get(target, key) : items.get(key)),
    set: (_target, key, value) => Boolean(items.set(String(key), String(value))),
    has: (target, key) => key in target || items.has(key),
    deleteProperty: (_target, key) => items.delete(key) || true,
    ownKeys: () => [...items.keys()] as string[],
    getOwnPropertyDescriptor: (_target, key) =>
      items.has(key)
        ? { value: items.get(key), writable: true, enumerable: true, configurable: true }
        : undefined,
  });
});
