/** Hashes the states that a test reads, without going through a whole log for each of them. */
import { growingListOf } from '../../framework/definitions/define/strict-values.ts';
import { FNV_PRIME, FNV_START } from '../../sim/kernel/digest.ts';
import { avalanche } from '../../sim/random/bits.ts';
import { stateJson } from './state-json.ts';

/** Returns `hashString` of a state's JSON. Saved plans contain that number. */
export function stateHash(state: object | undefined): number {
  if (state === undefined) return avalanche(FNV_START);
  let [hash, separator] = [fold(FNV_START, '{'), ''];
  for (const [name, value] of Object.entries(state)) {
    const growing = growingListOf(value);
    const text = growing === undefined ? stateJson(value) : '[';
    if (text === undefined) continue;
    hash = fold(fold(hash, `${separator}${JSON.stringify(name)}:`), text);
    if (growing !== undefined) {
      if (!lists.has(growing)) lists.set(growing, new ListHash(growing));
      hash = fold(lists.get(growing)!.fold(hash, (value as unknown[]).length), ']');
    }
    separator = ',';
  }
  return avalanche(fold(hash, '}'));
}

/** Continues an FNV-1a hash with a string. */
export function fold(start: number, text: string): number {
  let hash = start;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), FNV_PRIME);
  return hash;
}

const lists = new WeakMap<object, ListHash>();

/**
 * Continues a hash with the items of a growing list. The hash at the start of the list differs
 * between reads, because fields such as `commitIndex` precede it. But FNV-1a combines characters
 * only with the low bits of that hash, and merely multiplies the high bits. So one running hash is
 * stored for each value of the low bits, and an item in ASCII is hashed at most 128 times.
 */
class ListHash {
  private readonly items: readonly unknown[];
  private readonly texts: string[] = [];
  /** Covers the bits of all characters in `texts`. */
  private mask = 0x7f;
  /** The result of multiplying 1 by the prime once per character in `texts`. */
  private factor = 1;
  /** The hash of the first `count` texts, by the low bits from which it has started. */
  private readonly running = new Map<number, { count: number; hash: number }>();

  constructor(items: readonly unknown[]) {
    this.items = items;
  }

  /** @param length the number of items, which must not be lower than in an earlier call */
  fold(start: number, length: number): number {
    const { texts } = this;
    while (texts.length < length) this.add(stateJson(this.items[texts.length]) ?? 'null');
    const low = start & this.mask;
    const known = this.running.get(low) ?? { count: 0, hash: low };
    while (known.count < length) known.hash = fold(known.hash, texts[known.count++]!);
    this.running.set(low, known);
    return (known.hash + Math.imul(start - low, this.factor)) | 0;
  }

  private add(json: string): void {
    const text = this.texts.length === 0 ? json : `,${json}`;
    this.texts.push(text);
    for (let i = 0; i < text.length; i++) {
      while (text.charCodeAt(i) > this.mask) this.mask = 2 * this.mask + 1;
      this.factor = Math.imul(this.factor, FNV_PRIME);
    }
  }
}
