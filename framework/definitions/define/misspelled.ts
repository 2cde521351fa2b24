import { distance } from 'fastest-levenshtein';

/**
 * Returns the known name that `name` is probably a misspelling of. An ignored field can turn off a
 * check, but users may also keep unrelated fields of their own in the same object.
 */
export function intendedName(name: string, known: readonly string[]): string | undefined {
  if (known.includes(name)) return undefined;
  const maxEdits = name.length < 8 ? 1 : 2;
  return known.find(
    (other) =>
      Math.abs(name.length - other.length) <= maxEdits &&
      distance(name.toLowerCase(), other.toLowerCase()) <= maxEdits,
  );
}

/** @throws TypeError if a field of `object` is a misspelling of a known field that it lacks */
export function rejectMisspelled(owner: string, object: object, known: readonly string[]): void {
  for (const name of Object.keys(object)) {
    const intended = intendedName(name, known);
    if (intended === undefined || intended in object) continue;
    throw new TypeError(`${owner}: unknown field "${name}"; did you mean "${intended}"?`);
  }
}

/** @throws TypeError if a function has got an option that it would ignore */
export function rejectUnknownOptions(
  caller: string,
  options: object,
  known: readonly string[],
): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new TypeError(`${caller}: unknown option "${unknown}"; use one of: ${known.join(', ')}`);
}
