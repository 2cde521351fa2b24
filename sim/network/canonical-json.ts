import { hashString } from '../kernel/digest.ts';
import { avalanche } from '../random/bits.ts';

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

/** Arbitrary initial hashes, which separate values such as `1` and `'1'`, or `[]` and `{}`. */
const HASH_OF = { literal: 0x2545f491, array: 0x4f6cdd1d, object: 0x1b873593 } as const;

/**
 * Returns a 32-bit hash that is equal for values with the same {@link canonicalJson}. It avoids the
 * cost of building that string.
 */
export function canonicalHash(value: unknown): number {
  if (typeof value === 'string') return hashString(value);
  if (typeof value === 'bigint') return hashString(`${value}n`);
  if (typeof value !== 'object' || value === null) {
    const text = Number.isFinite(value) ? `${value as number}` : canonicalJson(value);
    return hashString(text) ^ HASH_OF.literal;
  }
  if (Array.isArray(value)) {
    let hash: number = HASH_OF.array;
    for (const one of value) hash = combine(hash, canonicalHash(one ?? null));
    return hash;
  }
  // A sum does not depend on the order of the fields.
  let sum: number = HASH_OF.object;
  for (const name of Object.keys(value)) {
    const field: unknown = value[name as never];
    if (field !== undefined) sum = (sum + combine(hashString(name), canonicalHash(field))) | 0;
  }
  return sum;
}

function combine(first: number, second: number): number {
  return avalanche(avalanche(first) ^ second);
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
