/** Lets a wrapper of a layer pass on the methods that a user has added to that layer. */

export type Method = (...args: unknown[]) => unknown;

/**
 * Returns `wrapper` with each method of `layer` that it does not define. Unlike a spread, this
 * finds the methods of a class instance, and keeps their `this`. A wrapper hides a method by
 * defining it as undefined.
 * @param adapt returns the function that stands for a method. Default: the method itself
 */
export function forwardMethods<Layer extends object>(
  layer: Layer,
  wrapper: { readonly [Name in keyof Layer]?: NoInfer<Layer>[Name] | undefined },
  adapt: (method: Method, name: string) => Method = (method) => method,
): Layer {
  const all: Record<string, unknown> = { ...wrapper };
  for (let from: unknown = layer; from; from = Object.getPrototypeOf(from)) {
    if (from === Object.prototype) break;
    for (const name of Object.getOwnPropertyNames(from)) {
      // A descriptor is read instead of the property, so that no getter runs.
      if (name in all || typeof Object.getOwnPropertyDescriptor(from, name)!.value !== 'function')
        continue;
      all[name] = adapt((...args) => (layer as Record<string, Method>)[name]!(...args), name);
    }
  }
  return all as Layer;
}
