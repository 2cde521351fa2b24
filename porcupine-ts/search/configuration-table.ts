import type { MemoryBudget } from './memory-budget.ts';

const CAPACITY_FIRST = 64;
/**
 * The number of 32-bit words at the start of each hash table entry, before its bit mask. They hold
 * the link to the next entry in the bucket, the number of operations that have been linearized in
 * return order (`front`), and the ID of the model state.
 */
const HEAD_WORDS = 3;
const FRONT = 1;
const STATE = 2;
const BUCKETS_PER_ENTRY = 1;
/** Marks the end of a bucket's chain. */
const NONE = 0;

/**
 * The result of {@link ConfigurationTable.add}. `present` means that the new search state need not
 * be explored, because the table has an equal state or one that allows every continuation of the
 * new one. `full` means that the memory budget is exhausted.
 */
export type AddOutcome = 'added' | 'present' | 'full';

/**
 * The set of configurations that the search has visited, stored as a chained hash table in one
 * integer array. A configuration is a model state and a set of linearized operations, which
 * `Prefix` encodes as a number (`front`) and a bit mask. Comparison is exact, so a hash collision
 * cannot cause a wrong verdict.
 *
 * Configuration A **dominates** B if they differ only in pending operations, and B has used all
 * that A has. Any completion of B also completes A, so B can be skipped. This is safe even while A
 * is still being explored. Suppose that some visited configuration can be completed but was
 * abandoned, and take the one closest to completion. Its next configuration is closer, so it was
 * not abandoned but skipped for a dominating one. That one is just as close and was abandoned too,
 * which is a contradiction.
 *
 * Entries that differ only in pending operations share a hash, so that one chain holds them all.
 * With open addressing, they would form long clusters.
 */
export class ConfigurationTable {
  private readonly stride: number;
  private readonly returnedWords: number;
  private readonly memory: MemoryBudget;
  private count = 0;
  private capacity = 0;
  private entries: Int32Array = new Int32Array(0);
  /** The first entry of each bucket. Entries are numbered from 1. */
  private buckets: Int32Array = new Int32Array(0);

  /**
   * @param maskWords - the number of 32-bit words in each bit mask of linearized operations
   * @param returnedWords - how many of those words are for completed operations. The rest are for
   * pending operations.
   * @param memory - the budget that the table's memory is charged to
   */
  constructor(maskWords: number, returnedWords: number, memory: MemoryBudget) {
    this.stride = HEAD_WORDS + maskWords;
    this.returnedWords = returnedWords;
    this.memory = memory;
  }

  /** The number of visited search states that the table holds. */
  get size(): number {
    return this.count;
  }

  /**
   * Adds a configuration (a model state and a set of linearized operations). Does not add it if the
   * table has an equal one, or one that differs only by using fewer pending operations.
   */
  add(front: number, state: number, mask: Int32Array): AddOutcome {
    if (this.count === this.capacity && !this.grow()) return 'full';
    const bucket = hash(front, state, mask, this.returnedWords) & (this.buckets.length - 1);
    let last = NONE;
    for (let entry = this.buckets[bucket]!; entry !== NONE; entry = this.nextOf(entry)) {
      if (this.dominates(entry, front, state, mask)) return 'present';
      last = entry;
    }
    this.count++;
    const offset = this.offsetOf(this.count);
    this.entries[offset + FRONT] = front;
    this.entries[offset + STATE] = state;
    this.entries.set(mask, offset + HEAD_WORDS);
    this.append(bucket, last, this.count);
    return 'added';
  }

  /** Empties the table and returns its memory to the budget. */
  release(): void {
    this.memory.give(this.capacity * (this.stride + BUCKETS_PER_ENTRY));
    this.count = 0;
    this.capacity = 0;
    this.entries = new Int32Array(0);
    this.buckets = new Int32Array(0);
  }

  /**
   * Returns true if the stored `entry` makes the given search state redundant. That is so if the
   * two are equal, or differ only in that the entry has applied a subset of the pending operations.
   */
  private dominates(entry: number, front: number, state: number, mask: Int32Array): boolean {
    const { entries, returnedWords } = this;
    const offset = this.offsetOf(entry);
    if (entries[offset + FRONT] !== front || entries[offset + STATE] !== state) return false;
    const first = offset + HEAD_WORDS;
    let word = 0;
    for (; word < returnedWords; word++) if (entries[first + word] !== mask[word]) return false;
    for (; word < mask.length; word++) {
      if ((entries[first + word]! & ~mask[word]!) !== 0) return false;
    }
    return true;
  }

  private offsetOf(entry: number): number {
    return (entry - 1) * this.stride;
  }

  private nextOf(entry: number): number {
    return this.entries[this.offsetOf(entry)]!;
  }

  /**
   * Appends an entry to a hash bucket's linked list. New entries go last because older entries have
   * usually applied fewer pending operations, which makes them more likely to match a lookup.
   */
  private append(bucket: number, last: number, entry: number): void {
    if (last === NONE) this.buckets[bucket] = entry;
    else this.entries[this.offsetOf(last)] = entry;
  }

  private grow(): boolean {
    const capacity = this.capacity === 0 ? CAPACITY_FIRST : 2 * this.capacity;
    if (!this.memory.take((capacity - this.capacity) * (this.stride + BUCKETS_PER_ENTRY))) {
      return false;
    }
    const entries = new Int32Array(capacity * this.stride);
    entries.set(this.entries);
    this.entries = entries;
    this.capacity = capacity;
    this.buckets = new Int32Array(capacity * BUCKETS_PER_ENTRY);
    this.chain();
    return true;
  }

  /** Rebuilds the bucket chains, preserving the order of the entries. */
  private chain(): void {
    const { buckets, entries, returnedWords, stride } = this;
    const ends = new Int32Array(buckets.length);
    for (let entry = 1; entry <= this.count; entry++) {
      const offset = this.offsetOf(entry);
      const mask = entries.subarray(offset + HEAD_WORDS, offset + stride);
      const front = entries[offset + FRONT]!;
      const bucket =
        hash(front, entries[offset + STATE]!, mask, returnedWords) & (buckets.length - 1);
      entries[offset] = NONE;
      this.append(bucket, ends[bucket]!, entry);
      ends[bucket] = entry;
    }
  }
}

/** Hashes a search state. Only the first `words` words of its bit mask are included. */
function hash(front: number, state: number, mask: Int32Array, words: number): number {
  let h = Math.imul(front, 0x9e3779b1) ^ Math.imul(state, 0x85ebca77);
  for (let word = 0; word < words; word++) {
    h = Math.imul(((h << 13) | (h >>> 19)) ^ mask[word]!, 0xc2b2ae3d);
  }
  h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d);
  h = Math.imul(h ^ (h >>> 12), 0x297a2d39);
  return h ^ (h >>> 15);
}
