type Globals = Record<string, unknown>;

export type Callable = (...args: unknown[]) => unknown;

/** A host function, the object that owns it, and the proxy that replaces it. */
interface ProxiedFunction {
  readonly object: Globals;
  readonly real: Callable;
  readonly proxy: Callable;
  /** The original property descriptor. Undefined if the function is inherited. */
  readonly property: PropertyDescriptor | undefined;
}

const proxies = new WeakSet<object>();

/** Returns true for a function that a guard has put in place of one of the host's. */
export function isGuardProxy(value: unknown): boolean {
  return proxies.has(value as object);
}

/**
 * Temporarily replaces a global function with a proxy. This happens several times per run for about
 * ninety functions, so the proxy is cached as long as the original function stays the same.
 */
export class GlobalProxy {
  private readonly holder: readonly string[];
  private readonly name: string;
  private readonly handler: ProxyHandler<Callable>;
  private found: ProxiedFunction | undefined = undefined;

  /** @param holder path from globalThis to the object, e.g. `['performance']` */
  constructor(holder: readonly string[], name: string, handler: ProxyHandler<Callable>) {
    this.holder = holder;
    this.name = name;
    this.handler = handler;
  }

  /**
   * Installs the proxy. Returns a function that removes it, or undefined if the host lacks the
   * global.
   */
  install(): (() => void) | undefined {
    const { name } = this;
    const object = resolve(this.holder);
    const there = object?.[name];
    if (object === undefined || typeof there !== 'function') return undefined;
    // The proxy is already installed, because guards can be nested. Leave it in place afterwards.
    if (there === this.found?.proxy) return () => void Reflect.set(object, name, there);
    if (there !== this.found?.real || object !== this.found.object) {
      const real = there as Callable;
      const property = Object.getOwnPropertyDescriptor(object, name);
      this.found = { object, real, proxy: new Proxy(real, this.handler), property };
      proxies.add(this.found.proxy);
    }
    const { proxy, property } = this.found;
    // Try assignment first, because it is much faster than defineProperty. Both fail silently on a
    // frozen object, so a caller that runs user code must check for frozen globals itself.
    const assign = (value: unknown): boolean =>
      property?.writable === true && Reflect.set(object, name, value);
    if (!assign(proxy)) {
      Reflect.defineProperty(object, name, { value: proxy, configurable: true, writable: true });
    }
    return () => {
      if (property === undefined) Reflect.deleteProperty(object, name);
      else if (!assign(there)) Reflect.defineProperty(object, name, property);
    };
  }
}

/** Temporarily replaces the getter of a property. */
export class GlobalGetter {
  private readonly holder: readonly string[];
  private readonly name: string;
  private readonly get: () => unknown;

  constructor(holder: readonly string[], name: string, get: () => unknown) {
    this.holder = holder;
    this.name = name;
    this.get = get;
    proxies.add(get);
  }

  /** Returns a function that restores the getter, or undefined if the host has no such getter. */
  install(): (() => void) | undefined {
    const { name, get } = this;
    const object = resolve(this.holder);
    const property = object && Object.getOwnPropertyDescriptor(object, name);
    if (property?.get === undefined) return undefined;
    Reflect.defineProperty(object!, name, { get });
    return () => void Reflect.defineProperty(object!, name, property);
  }
}

function resolve(holder: readonly string[]): Globals | undefined {
  let object: unknown = globalThis;
  for (const name of holder) object = (object as Globals | undefined)?.[name];
  return object as Globals | undefined;
}
