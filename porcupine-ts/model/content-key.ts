import { ModelError } from './model-error.ts';

/**
 * Encodes plain data as a string, so that two values get the same string if they have the same
 * content. The encoding is JSON with sorted keys, extended to distinguish `undefined`, `-0`, `NaN`
 * and bigints, and to cover bytes, dates and Temporal's values. The search uses it to compare
 * states if the model has no `stateKey`.
 *
 * @throws TypeError for a Map, function or other class instance, whose content it cannot compare
 */
export function contentKey(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (Object.is(value, -0)) return '-0';
  if (typeof value === 'function' || typeof value === 'symbol') {
    throw new TypeError(`a ${typeof value} has no content to compare`);
  }
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(contentKey).join(',')}]`;
  if (value instanceof Uint8Array) return `bytes(${value.join()})`;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return timeKey(value);
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  const pairs = fields.map(([name, field]) => `${JSON.stringify(name)}:${contentKey(field)}`);
  return `{${pairs.join(',')}}`;
}

/** Encodes a `Date` or a value of Temporal, and throws for any other instance of a class. */
function timeKey(value: object): string {
  // The tag needs no global `Temporal`, which some browsers lack.
  const tag = Object.prototype.toString.call(value);
  if (/^\[object (Date]|Temporal\.)/.test(tag)) return tag + JSON.stringify(value);
  throw new TypeError('an instance of a class has no content to compare');
}

/** Like {@link contentKey}, but returns undefined if the content cannot be compared. */
export function contentKeyIfAny(value: unknown): string | undefined {
  try {
    return contentKey(value);
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

/**
 * Encodes a model state as a string, so that equal states get equal strings.
 * @throws ModelError if the state is not plain data
 */
export function stateContentKey(modelName: string, state: unknown): string {
  try {
    return contentKey(state);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new ModelError(
      modelName,
      `cannot compare its states (${error.message}); ` +
        'states must be plain data, or the model needs stateKey',
    );
  }
}
