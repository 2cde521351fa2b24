/** Reads the values that JSON lacks, which a run saves as tags such as `{"$js": "NaN"}`. */
import { isObject } from '../model/same-value.ts';
import type { JsonLine } from './json-fields.ts';
import { isNestedDeeper, MAX_DEPTH } from './limits.ts';

const LITERALS = new Map<unknown, unknown>([
  ['Infinity', Infinity],
  ['-Infinity', -Infinity],
  ['NaN', NaN],
  ['undefined', undefined],
]);

/**
 * Replaces each tag in a line's fields with its value.
 * @throws HistoryError if the line is nested too deeply
 */
export function restoreTagged(line: JsonLine): void {
  if (isNestedDeeper(line.fields, MAX_DEPTH + 1))
    throw line.error(`values may be nested at most ${MAX_DEPTH} deep`);
  restoreIn(line.fields);
}

function restoreIn(holder: object): void {
  for (const [name, item] of Object.entries(holder)) {
    if (!isObject(item)) continue;
    const { $js: literal } = item as { $js?: unknown };
    if (LITERALS.has(literal))
      Object.defineProperty(holder, name, { value: LITERALS.get(literal) });
    else restoreIn(item);
  }
}
