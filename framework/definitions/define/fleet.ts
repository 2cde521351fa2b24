import type { Tester } from './tester.ts';

/** Returns numbered node names: `s0`, `s1`, ... */
export function fleet(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}${i}`);
}

/**
 * Returns true if the run uses the reference implementation. Only then may a scenario mark nodes as
 * synchronous, because another implementation may use promises.
 * @param reference the layers of the reference implementation
 * @param names the layers to compare. Default: all layers that are functions
 */
export function runsReference(
  t: Pick<Tester<unknown, object>, 'declaredLayers'>,
  reference: object,
  names?: readonly string[],
): boolean {
  const running = new Map(Object.entries(t.declaredLayers()));
  return Object.entries(reference)
    .filter(([name, layer]) => names?.includes(name) ?? typeof layer === 'function')
    .every(([name, layer]) => running.get(name) === layer);
}
