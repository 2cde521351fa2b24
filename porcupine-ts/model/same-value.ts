import { contentKey } from './content-key.ts';

/** Returns true for an object or an array. */
export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/**
 * Returns a string that is equal for two objects with the same content. Returns undefined for a
 * primitive, and for an object that can only be compared by identity, such as one with a cycle.
 */
export function objectKey(value: unknown): string | undefined {
  if (!isObject(value)) return undefined;
  try {
    return contentKey(value);
  } catch {
    return undefined;
  }
}

/** Compares two values as the built-in models do: objects by content, and others by value. */
export function isSameValue(a: unknown, b: unknown): boolean {
  if (a === b || Object.is(a, b)) return true;
  const key = objectKey(a);
  return key !== undefined && key === objectKey(b);
}
