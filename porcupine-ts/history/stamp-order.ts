/** For fewer timestamps than this, a comparison sort is faster than a radix sort. */
const RADIX_MIN = 1024;
const DIGIT_BITS = 16;
const DIGIT_MASK = 0xffff;
const WORD = 0x1_0000_0000;

/**
 * Returns the indices of the timestamps in ascending order. The sort is stable.
 *
 * Large inputs use an LSD radix sort with 16-bit digits, which is ten times as fast as a comparison
 * sort. Integers are sorted by their offset from the minimum, which usually needs few bits, and
 * other numbers by their bit pattern.
 *
 * @param stamps - must not contain NaN
 */
export function ascending(stamps: Float64Array): Int32Array {
  const order = new Int32Array(stamps.length);
  let isAscending = true;
  for (let index = 0; index < order.length; index++) {
    order[index] = index;
    if (index > 0 && stamps[index - 1]! > stamps[index]!) isAscending = false;
  }
  if (isAscending) return order;
  if (stamps.length < RADIX_MIN) return order.sort((a, b) => stamps[a]! - stamps[b]! || a - b);
  const { low, high } = distances(stamps) ?? representations(stamps);
  return sortByWord(high, sortByWord(low, order));
}

/** Unsigned 64-bit sort keys in the same order as the timestamps, split into two words. */
interface Keys {
  readonly low: Uint32Array;
  readonly high: Uint32Array;
}

/**
 * Returns sort keys that are each timestamp's offset from the smallest timestamp. Returns undefined
 * if any timestamp is neither a safe integer nor Infinity.
 */
function distances(stamps: Float64Array): Keys | undefined {
  let min = Infinity;
  let max = -Infinity;
  for (const stamp of stamps) {
    if (stamp === Infinity) continue;
    if (!Number.isSafeInteger(stamp)) return undefined;
    if (stamp < min) min = stamp;
    if (stamp > max) max = stamp;
  }
  const infinity = max - min + 1;
  if (!Number.isSafeInteger(infinity)) return undefined;
  const low = new Uint32Array(stamps.length);
  const high = new Uint32Array(infinity < WORD ? 0 : stamps.length);
  for (let index = 0; index < stamps.length; index++) {
    const stamp = stamps[index]!;
    const distance = stamp === Infinity ? infinity : stamp - min;
    // Storing into a Uint32Array keeps only the low 32 bits.
    low[index] = distance;
    if (high.length > 0) high[index] = distance / WORD;
  }
  return { low, high };
}

/**
 * Returns the IEEE 754 bits of each number, adjusted to sort numerically: all bits of a negative
 * number are flipped, and only the sign bit of the others.
 */
function representations(stamps: Float64Array): Keys {
  const low = new Uint32Array(stamps.length);
  const high = new Uint32Array(stamps.length);
  const bits = new DataView(new ArrayBuffer(8));
  for (let index = 0; index < stamps.length; index++) {
    // Adding 0 turns -0 into 0, so that they sort as equal.
    bits.setFloat64(0, stamps[index]! + 0);
    const top = bits.getUint32(0);
    const isNegative = top >= WORD / 2;
    high[index] = isNegative ? ~top : top ^ (WORD / 2);
    low[index] = isNegative ? ~bits.getUint32(4) : bits.getUint32(4);
  }
  return { low, high };
}

/**
 * Sorts `order` by one 32-bit word of each key, in two passes of 16 bits. If `words` is empty, all
 * words count as zero.
 */
function sortByWord(words: Uint32Array, order: Int32Array): Int32Array {
  if (words.length === 0) return order;
  return sortByDigit(words, DIGIT_BITS, sortByDigit(words, 0, order));
}

function sortByDigit(words: Uint32Array, shift: number, order: Int32Array): Int32Array {
  const starts = new Int32Array(DIGIT_MASK + 1);
  for (const word of words) starts[(word >>> shift) & DIGIT_MASK]!++;
  if (starts[(words[0]! >>> shift) & DIGIT_MASK] === order.length) return order;
  let sum = 0;
  for (let value = 0; value < starts.length; value++) {
    const count = starts[value]!;
    starts[value] = sum;
    sum += count;
  }
  const sorted = new Int32Array(order.length);
  for (const index of order) sorted[starts[(words[index]! >>> shift) & DIGIT_MASK]!++] = index;
  return sorted;
}
