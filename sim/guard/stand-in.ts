type Globals = Record<string, unknown>;

export type Callable = (...args: unknown[]) => unknown;

/** A function of the host where it was found, and the proxy for it. */
interface Found {
  readonly object: Globals;
  readonly real: Callable;
  readonly proxy: Callable;
  /** Undefined if the object inherits it. */
  readonly property: PropertyDescriptor | undefined;
}

/**
 * Puts a proxy in the place of a global function for a while. That happens several times a run, to
 * some seventy functions: the proxy is kept for as long as the host has the same one there.
 */
export class StandIn {
  private readonly holder: readonly string[];
  private readonly name: string;
  private readonly handler: ProxyHandler<Callable>;
  private found: Found | undefined = undefined;

  /** @param holder path from globalThis to the object, e.g. `['performance']` */
  constructor(holder: readonly string[], name: string, handler: ProxyHandler<Callable>) {
    this.holder = holder;
    this.name = name;
    this.handler = handler;
  }

  /** @returns what undoes it; undefined if this host has no such function */
  put(): (() => void) | undefined {
    const { name } = this;
    const object = resolve(this.holder);
    const there = object?.[name];
    if (object === undefined || typeof there !== 'function') return undefined;
    // Guards nest.
    if (there === this.found?.proxy) return () => void Reflect.set(object, name, there);
    if (there !== this.found?.real || object !== this.found.object) {
      const real = there as Callable;
      const property = Object.getOwnPropertyDescriptor(object, name);
      this.found = { object, real, proxy: new Proxy(real, this.handler), property };
    }
    const { proxy, property } = this.found;
    // An assignment takes a fraction of the time of a definition. Nothing is changed if somebody
    // has frozen the object: whoever runs others' code has to look for that.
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

function resolve(holder: readonly string[]): Globals | undefined {
  let object: unknown = globalThis;
  for (const name of holder) object = (object as Globals | undefined)?.[name];
  return object as Globals | undefined;
}
