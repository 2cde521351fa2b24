import { OMITTED_ELEMENT } from '../../../../framework/common/value-text.ts';

/** The number of a list's elements that ../tracer/json.go encodes. The rest are empty strings. */
const MAX_ELEMENTS = 12;

/**
 * Marks the elements that the tracer has left out of a value's lists, so that they are not shown as
 * empty strings. Each list keeps its length. A value without such elements is not copied.
 */
export function withOmitted(value: unknown): unknown {
  if (!hasOmitted(value)) return value;
  if (Array.isArray(value))
    return value.map((one, i) => (i < MAX_ELEMENTS ? withOmitted(one) : OMITTED_ELEMENT));
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, withOmitted(one)]));
}

function hasOmitted(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  return (
    (Array.isArray(value) && value.length > MAX_ELEMENTS) || Object.values(value).some(hasOmitted)
  );
}
