/** Compares the rounds of a loop, which differ only in their numbers. */
import { isComposite } from '../../common/decoded.ts';

/**
 * Describes a whole value, but masks its numbers and the names that contain one. Consecutive items
 * with the same outline count once, so that a log has the same outline while it grows.
 */
export function outlineOf(value: unknown): string {
  if (!isComposite(value)) return String(value).replaceAll(/\b\w*\d\w*/g, '#');
  const items = Object.entries(value).map(
    ([name, item]) => `${outlineOf(name)}:${outlineOf(item)}`,
  );
  return `{${items.filter((item, i) => item !== items[i - 1]).join(' ')}}`;
}
