/**
 * Encodes a value as JSON in which the fields of every object are sorted, so that equal values get
 * equal strings. Like `JSON.stringify`, it leaves out undefined fields. A bigint, which messages
 * can carry, is written as a string such as `"12n"`, and undefined as `nothing`.
 */
export function canonicalJson(value: unknown): string {
  if (typeof value === 'bigint') return `"${value}n"`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'nothing';
  if (Array.isArray(value)) return `[${value.map((one) => canonicalJson(one ?? null)).join(',')}]`;
  const record = value as Readonly<Record<string, unknown>>;
  let fields = '';
  for (const name of Object.keys(record).sort()) {
    if (record[name] === undefined) continue;
    fields += `${fields === '' ? '' : ','}${JSON.stringify(name)}:${canonicalJson(record[name])}`;
  }
  return `{${fields}}`;
}

/**
 * Encodes a value as JSON with its fields in their own order, which is faster than
 * {@link canonicalJson} and reads better in a message. Compare the results with {@link isSameJson}.
 */
export function plainJson(value: unknown): string {
  try {
    return JSON.stringify(value) ?? 'nothing';
  } catch {
    // JSON.stringify rejects a bigint.
    return canonicalJson(value);
  }
}

/** Returns true if two results of {@link plainJson} differ at most in the order of their fields. */
export function isSameJson(one: string | undefined, other: string | undefined): boolean {
  if (one === other) return true;
  if (one === undefined || one.length !== other?.length) return false;
  if (!one.includes('{') || !other.includes('{')) return false;
  return canonicalJson(JSON.parse(one)) === canonicalJson(JSON.parse(other));
}
