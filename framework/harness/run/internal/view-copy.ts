/** Copies the fields of a node's own `view()` that an invariant has listed. */
import { describeThrown } from '../../../../sim/index.ts';
import { MissingField } from '../../../definitions/define/lazy-field.ts';
import type { StateFields, StateSource } from '../../../definitions/define/state-source.ts';
import { strictValue } from '../../../definitions/define/strict-values.ts';

/** Data that is nested deeper than this is taken to contain itself. */
const MAX_DEPTH = 50;

/**
 * Returns frozen copies of the fields, with a `MissingField` for each that cannot be copied.
 * @param old the previous result, which is returned again if nothing has changed
 */
export function copyView(
  source: StateSource,
  names: readonly string[],
  old?: StateFields,
): StateFields {
  const copies = names.map((name) => {
    const [now, was] = [copyField(source, name, old?.[name]), old?.[name]];
    const isStillMissing = now instanceof MissingField && was instanceof MissingField;
    return [name, isStillMissing ? was : now] as const;
  });
  const isSame = old !== undefined && copies.every(([name, copy]) => Object.is(copy, old[name]));
  return isSame ? old : Object.fromEntries(copies);
}

function copyField(source: StateSource, name: string, old: unknown): unknown {
  try {
    const view = source.view?.() ?? {};
    if (name in view) return frozenCopy(Reflect.get(view, name), old, 0);
    const names = Object.keys(view).join(', ') || 'no fields';
    return new MissingField(`the view of ${source.id} lacks ${name}, and has ${names}`);
  } catch (error) {
    const { message } = describeThrown(error);
    return new MissingField(`${name} in the view cannot be copied: ${message}`);
  }
}

type Pair = readonly [key: unknown, value: unknown];

/**
 * Returns a deep copy, or `old` if that is equal. The instance of a class becomes a record of its
 * own fields, which rejects other names, because a getter would otherwise read as undefined.
 */
function frozenCopy(live: unknown, old: unknown, depth: number): unknown {
  if (typeof live !== 'object' || live === null) return live;
  if (depth > MAX_DEPTH) throw new Error('it contains itself; list a field with plain data');
  const kind = kindOf(live);
  const was = typeof old === 'object' && old && kindOf(old) === kind ? pairsOf(old) : undefined;
  let isSame = true;
  const pairs = pairsOf(live).map(([liveKey, liveValue], i): Pair => {
    const [oldKey, oldValue] = was?.[i] ?? [];
    const key = frozenCopy(liveKey, oldKey, depth + 1);
    const value = frozenCopy(liveValue, oldValue, depth + 1);
    isSame &&= Object.is(key, oldKey) && Object.is(value, oldValue);
    return [key, value];
  });
  if (isSame && was?.length === pairs.length) return old;
  if (kind === 'record') {
    const isPlain = Object.getPrototypeOf(Object.getPrototypeOf(live) ?? Object.prototype) === null;
    const record = Object.fromEntries(pairs) as object;
    return isPlain ? Object.freeze(record) : strictValue(record);
  }
  const values = pairs.map(([, value]) => value);
  if (kind === 'list') return Object.freeze(values);
  const collection = kind === 'map' ? new Map(pairs) : new Set(values);
  // Freezing does not affect the content of a collection.
  for (const method of [kind === 'map' ? 'set' : 'add', 'delete', 'clear'])
    Object.defineProperty(collection, method, { value: rejectChange });
  return Object.freeze(collection);
}

function kindOf(value: object): 'map' | 'set' | 'list' | 'record' {
  if (value instanceof Map) return 'map';
  if (value instanceof Set) return 'set';
  return Array.isArray(value) || ArrayBuffer.isView(value) ? 'list' : 'record';
}

function pairsOf(value: object): Pair[] {
  if (value instanceof Map) return [...value];
  if (kindOf(value) === 'record') return Object.entries(value);
  return Array.from(value as Iterable<unknown>, (item, i) => [i, item]);
}

function rejectChange(): never {
  throw new TypeError('a state cannot be changed; copy it first, as with new Map() or new Set()');
}
