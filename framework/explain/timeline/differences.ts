/** Compares the values that a timeline shows. */
import { isComposite, Sized } from '../../common/decoded.ts';
import { nameText } from '../../common/value-text.ts';

/** A smallest part in which two values differ. A side that lacks the part is undefined. */
export interface Difference {
  /** Field names, and positions in lists. */
  readonly path: readonly (string | number)[];
  readonly old: unknown;
  readonly value: unknown;
}

/** Deeper parts of a value are not compared separately. */
const DEPTH_MAX = 12;

/** A list in which more elements than this were replaced is shown as a whole. */
const REPLACED_MAX = 3;

/** A list of at most this many numbers is compared as one value. */
const TUPLE_MAX = 4;

/**
 * Returns the differences between two values. An element of a list is compared as a whole.
 * @param isNew true within a field or file that did not exist, whose parts are listed one by one
 */
export function differences(
  old: unknown,
  value: unknown,
  path: Difference['path'],
  isNew: boolean = old === undefined,
): Difference[] {
  const whole = isEqual(old, value) ? [] : [{ path, old, value }];
  if (whole.length === 0 || (isNew && isEmpty(value))) return [];
  const [a, b] = [
    isNew || isEmpty(old) ? emptyLike(value) : old,
    isEmpty(value) ? emptyLike(old) : value,
  ];
  if (!isComposite(a) || !isComposite(b) || path.length > DEPTH_MAX) return whole;
  if (Array.isArray(a) && Array.isArray(b)) return listDifferences(a, b, path);
  if (Array.isArray(b) && isEqual(a, b[0]) && b.length > 1) return listDifferences([a], b, path);
  if (Array.isArray(a) || Array.isArray(b)) return whole;
  const keys = new Set([...Object.keys(a), ...Object.keys(b)]);
  return [...keys].flatMap((key) => differences(own(a, key), own(b, key), [...path, key], isNew));
}

/** A key such as `constructor` must not find what every object inherits. */
function own(object: Readonly<Record<string, unknown>>, key: string): unknown {
  return Object.hasOwn(object, key) ? object[key] : undefined;
}

function listDifferences(old: unknown[], value: unknown[], path: Difference['path']): Difference[] {
  const found: Difference[] = [];
  for (let i = 0; i < Math.max(old.length, value.length); i++) {
    if (!isEqual(old[i], value[i]) && !(old[i] === undefined && value[i] === ''))
      found.push({ path: [...path, i], old: old[i], value: value[i] });
  }
  const replaced = found.filter((one) => one.old !== undefined && one.value !== undefined);
  const isPlain = !old.some(isComposite) && !value.some(isComposite);
  // A short list of numbers, such as a ballot number, is one value.
  if (value.length <= TUPLE_MAX && value.length > 1 && value.every(Number.isFinite))
    if (old.length === 0 || old.length === value.length)
      return [{ path, old: old.length === 0 ? undefined : old, value }];
  if (replaced.length === 0) return found;
  // If elements have moved, their positions say nothing.
  const removed = isPlain ? removedFrom(old, value) : undefined;
  if (removed !== undefined) return [{ path, old: removed, value: undefined }];
  return replaced.length <= (isPlain ? 1 : REPLACED_MAX) ? found : [{ path, old, value }];
}

/** Returns the elements whose removal turns one list into another. Undefined if there are none. */
function removedFrom(old: unknown[], value: unknown[]): unknown[] | undefined {
  const removed = [];
  let kept = 0;
  for (const one of old) {
    if (kept < value.length && isEqual(one, value[kept])) kept++;
    else removed.push(one);
  }
  return kept === value.length ? removed : undefined;
}

/** Returns true for an empty file, list or object. */
function isEmpty(value: unknown): boolean {
  return value === '' || (isComposite(value) && Object.keys(value).length === 0);
}

function emptyLike(value: unknown): unknown {
  if (!isComposite(value)) return undefined;
  return Array.isArray(value) ? [] : {};
}

export function isEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  // Two unknown contents of the same size may differ.
  if (a instanceof Sized && b instanceof Sized)
    return a.content !== undefined && a.content === b.content;
  if (!isComposite(a) || !isComposite(b) || Array.isArray(a) !== Array.isArray(b)) return false;
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => isEqual(a[key], own(b, key)));
}

/** Formats a path, such as `log[3].term`. */
export function pathText(path: Difference['path']): string {
  const steps = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${nameText(step)}`));
  return steps.join('').replace(/^\./, '');
}

/** Returns true if a result is a reply, or that reply's only field. */
export function isResultOf(reply: unknown, result: unknown): boolean {
  return isEqual(reply, result) || (isComposite(reply) && isEqual([result], Object.values(reply)));
}
