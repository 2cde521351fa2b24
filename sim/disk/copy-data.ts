/**
 * Returns a deep copy of plain objects, arrays, maps, sets and bytes. Any other object, such as an
 * instance of a class, may have private state, and is returned as it is.
 * @param copies the copy of each object that has been visited, so that cycles are preserved
 */
export function copyData<T>(value: T, copies: Map<unknown, unknown> = new Map()): T {
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value) as T;
  const prototype = Object.getPrototypeOf(value) as object | null;
  const register = <Copy>(empty: Copy): Copy => copies.set(value, empty).get(value) as Copy;
  if (value instanceof Uint8Array) return register(Uint8Array.prototype.slice.call(value)) as T;
  if (prototype === Map.prototype) {
    const map = register(new Map());
    for (const [key, item] of value as unknown as typeof map)
      map.set(copyData(key, copies), copyData(item, copies));
    return map as T;
  }
  if (prototype === Set.prototype) {
    const set = register(new Set());
    for (const item of value as unknown as typeof set) set.add(copyData(item, copies));
    return set as T;
  }
  // A plain object of another realm has another prototype, which has no prototype itself.
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  if (!isPlain && !Array.isArray(value)) return value;
  const copy = register(isPlain ? { ...value } : (value as unknown[]).slice());
  const fields = Object.setPrototypeOf(copy, prototype) as Record<string, unknown>;
  for (const key of Object.keys(fields)) fields[key] = copyData(fields[key], copies);
  return fields as T;
}
