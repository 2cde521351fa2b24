/**
 * Converts the values of a plan to and from JSON. A primitive that JSON lacks is stored as a tag
 * with its literal, such as `{"$js": "Infinity"}`.
 */
import type { Plan } from './plan.ts';

const LITERALS = new Map<unknown, unknown>([
  ['Infinity', Infinity],
  ['-Infinity', -Infinity],
  ['NaN', NaN],
  ['-0', -0],
  ['undefined', undefined],
]);

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Returns true for an array, and for an object that has no methods of its own class. */
function isData(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null)
    return true;
  return Reflect.ownKeys(prototype).length <= 1 && isData(prototype);
}

/** Names the first value that no file can hold, as in `clients[0].settings.seen (Set)`. */
export function unstorableIn(value: unknown): string | undefined {
  const ancestors: object[] = [];
  const find = (item: unknown): string | undefined => {
    if (typeof item === 'function' || typeof item === 'symbol') return ` (${typeof item})`;
    if (!isObject(item)) return undefined;
    if (!isData(item)) return ` (${item.constructor.name})`;
    if (ancestors.includes(item)) return ' (cycle)';
    ancestors.push(item);
    for (const key in item) {
      const found = find(item[key as never]);
      if (found !== undefined) return (Array.isArray(item) ? `[${key}]` : `.${key}`) + found;
    }
    ancestors.pop();
    return undefined;
  };
  return find(value)?.replace(/^\./, '');
}

/** Sets {@link Plan.unstored}. Call it before a plan leaves its thread, which removes classes. */
export function withUnstored(plan: Plan): Plan {
  const unstored = unstorableIn(plan);
  return unstored === undefined ? plan : { ...plan, unstored };
}

function mapFields(value: object, convert: (item: unknown, key: string) => unknown): object {
  if (Array.isArray(value)) return Array.from(value, (item, i) => convert(item, String(i)));
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, convert(item, key)]));
}

/** Returns true for a flat record that JSON holds as it is, such as most operations of a plan. */
function needsNoTags(value: object): boolean {
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const key in value) {
    const item: unknown = value[key as never];
    if (typeof item !== 'string' && (!Number.isFinite(item) || Object.is(item, -0))) return false;
  }
  return true;
}

/**
 * Returns a value with tags, for `JSON.stringify`.
 * @param keepsUndefined true if a field that is undefined differs from a missing one
 */
export function withTags(
  value: unknown,
  keepsUndefined: boolean = false,
  ancestors: readonly object[] = [],
): unknown {
  if (typeof value === 'bigint') return { $js: `${value}n` };
  if (Object.is(value, -0)) return { $js: '-0' };
  if (typeof value === 'number' && !Number.isFinite(value)) return { $js: String(value) };
  if (value === undefined && (keepsUndefined || Array.isArray(ancestors.at(-1))))
    return { $js: 'undefined' };
  if (!isObject(value) || value instanceof Date || needsNoTags(value)) return value;
  if (ancestors.includes(value)) return null;
  const inner = [...ancestors, value];
  // Clients send and record their operations, and the digest covers each of their fields.
  return mapFields(value, (item, key) =>
    withTags(item, keepsUndefined || key === 'intents', inner),
  );
}

/** Replaces each tag with its value, or with the result of `convert` for that value. */
export function withoutTags(
  value: unknown,
  convert: (value: unknown) => unknown = (same) => same,
): unknown {
  if (!isObject(value)) return value;
  const { $js: literal } = value as { $js?: unknown };
  if (LITERALS.has(literal)) return convert(LITERALS.get(literal));
  if (typeof literal === 'string' && /^-?\d+n$/.test(literal))
    return convert(BigInt(literal.slice(0, -1)));
  return mapFields(value, (item) => withoutTags(item, convert));
}

/** Returns the content of a plan's file. */
export function planText(plan: Plan): string {
  return `${JSON.stringify(withTags(withUnstored(plan)), undefined, 2)}\n`;
}
