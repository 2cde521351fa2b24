const CAPACITY_MIN = 32;
/**
 * The hash table has this many buckets for each entry that it has room for, so that at most half of
 * the buckets are ever in use.
 */
const BUCKETS_PER_ENTRY = 2;
/**
 * When the set is emptied with `reset`, it frees its memory if its capacity is this many times
 * larger than the number of entries that it held.
 */
const SHRINK_FACTOR = 8;

/**
 * A set of configurations. Each is a model state and a bit mask of the operations that have taken
 * effect. An operation's bit is called its slot.
 *
 * A slot is optional if its operation was abandoned, and so never has to take effect. Suppose that
 * configuration B equals A, except that additional optional operations have taken effect in B. Then
 * A **dominates** B, because A allows everything that B does, and B is not stored. Without this
 * rule, k abandoned operations would multiply the size of the set by 2^k.
 *
 * Comparison is exact, so a hash collision cannot cause a wrong verdict. Entries keep their order,
 * so the set can grow while it is being iterated.
 */
export class ConfigurationSet {
  /** Number of entries in the set. */
  size: number = 0;
  private stride = 1;
  /**
   * All entries in one flat array. Each entry is the ID of a model state, followed by a bit mask of
   * the operations that have taken effect.
   */
  private entries: Int32Array = new Int32Array(0);
  /** Each bucket holds an entry index plus 1, or 0 if it is empty. */
  private buckets: Int32Array = new Int32Array(CAPACITY_MIN * BUCKETS_PER_ENTRY);
  private optional: Int32Array = new Int32Array(0);

  /**
   * Empties the set.
   *
   * @param optional - a bit mask of the abandoned operations. All masks in the set get its length.
   */
  reset(optional: Int32Array): void {
    const fitting = Math.max(CAPACITY_MIN, this.size) * BUCKETS_PER_ENTRY;
    if (this.buckets.length > SHRINK_FACTOR * fitting) {
      this.buckets = new Int32Array(CAPACITY_MIN * BUCKETS_PER_ENTRY);
      this.entries = new Int32Array(0);
    } else {
      this.buckets.fill(0);
    }
    this.size = 0;
    this.stride = 1 + optional.length;
    this.optional = optional;
    const needed = (this.buckets.length / BUCKETS_PER_ENTRY) * this.stride;
    if (this.entries.length < needed) this.entries = new Int32Array(needed);
  }

  /** Returns the ID of the model state in the entry with the given index. */
  stateAt(entry: number): number {
    return this.entries[entry * this.stride]!;
  }

  /**
   * Replaces the ID of the model state in every entry with `numberOf(id)`. `mask` is a scratch
   * buffer, and its contents are overwritten.
   */
  renumber(numberOf: (state: number) => number, mask: Int32Array): void {
    const count = this.size;
    const old = this.entries.slice(0, count * this.stride);
    const { stride } = this;
    this.reset(this.optional);
    for (let offset = 0; offset < count * stride; offset += stride) {
      for (let word = 0; word < mask.length; word++) mask[word] = old[offset + 1 + word]!;
      this.add(numberOf(old[offset]!), mask, 0);
    }
  }

  /** Copies an entry's bit mask of applied operations into `mask`, and pads `mask` with zeros. */
  readMask(entry: number, mask: Int32Array): void {
    const offset = entry * this.stride + 1;
    const words = this.stride - 1;
    for (let word = 0; word < mask.length; word++) {
      mask[word] = word < words ? this.entries[offset + word]! : 0;
    }
  }

  /**
   * Adds a state with its bit mask of applied operations. Does nothing if an existing entry is
   * equal, or differs only in having applied fewer abandoned operations.
   *
   * @param replaceFrom - an entry at this index or later is overwritten if the new entry makes it
   * redundant
   */
  add(state: number, mask: Int32Array, replaceFrom: number): void {
    const last = this.buckets.length - 1;
    let bucket = this.hash(state, mask) & last;
    for (;;) {
      const entry = this.buckets[bucket]! - 1;
      if (entry < 0) break;
      const order = this.compare(entry * this.stride, state, mask);
      if (order === 'dominates') return;
      if (order === 'dominated' && entry >= replaceFrom) {
        this.entries.set(mask, entry * this.stride + 1);
        return;
      }
      bucket = (bucket + 1) & last;
    }
    const offset = this.size * this.stride;
    this.entries[offset] = state;
    this.entries.set(mask, offset + 1);
    this.size++;
    this.buckets[bucket] = this.size;
    if (this.size * BUCKETS_PER_ENTRY >= this.buckets.length) this.grow();
  }

  /** Sets `common` to the bit mask of the operations that have taken effect in every entry. */
  intersect(common: Int32Array): void {
    common.fill(-1);
    for (let entry = 0; entry < this.size; entry++) {
      const offset = entry * this.stride + 1;
      for (let word = 0; word < common.length; word++) {
        common[word] = common[word]! & this.entries[offset + word]!;
      }
    }
  }

  /**
   * Clears bit number `slot`, which belongs to an abandoned operation, in the mask of every entry.
   * No rehashing is needed, because the hash ignores the bits of abandoned operations.
   */
  clearOptional(slot: number): void {
    for (let entry = 0; entry < this.size; entry++) {
      const at = entry * this.stride + 1 + (slot >>> 5);
      this.entries[at] = this.entries[at]! & ~(1 << (slot & 31));
    }
  }

  /**
   * Compares the stored entry at `offset` with a new state and mask, to find out whether one makes
   * the other redundant. The stored entry makes the new one redundant (dominates it) if the two are
   * equal, or differ only in that the stored entry has applied a subset of the new one's abandoned
   * operations. In the reverse case, the stored entry is the redundant one.
   */
  private compare(
    offset: number,
    state: number,
    mask: Int32Array,
  ): 'dominates' | 'dominated' | 'neither' {
    const { entries, optional } = this;
    if (entries[offset] !== state) return 'neither';
    let more = false;
    let fewer = false;
    for (let word = 0; word < mask.length; word++) {
      const theirs = entries[offset + 1 + word]!;
      const ours = mask[word]!;
      if (theirs === ours) continue;
      if (((theirs ^ ours) & ~optional[word]!) !== 0) return 'neither';
      if ((theirs & ~ours) !== 0) more = true;
      if ((ours & ~theirs) !== 0) fewer = true;
    }
    if (!more) return 'dominates';
    return fewer ? 'neither' : 'dominated';
  }

  private grow(): void {
    const buckets = new Int32Array(2 * this.buckets.length);
    const entries = new Int32Array((buckets.length / BUCKETS_PER_ENTRY) * this.stride);
    entries.set(this.entries.subarray(0, this.size * this.stride));
    this.entries = entries;
    this.buckets = buckets;
    const last = buckets.length - 1;
    for (let entry = 0; entry < this.size; entry++) {
      const offset = entry * this.stride;
      const mask = entries.subarray(offset + 1, offset + this.stride);
      let bucket = this.hash(entries[offset]!, mask) & last;
      while (buckets[bucket] !== 0) bucket = (bucket + 1) & last;
      buckets[bucket] = entry + 1;
    }
  }

  /** A multiply-and-rotate hash of the state and the mask, ignoring abandoned operations. */
  private hash(state: number, mask: Int32Array): number {
    let h = Math.imul(state, 0x85ebca77);
    for (let word = 0; word < mask.length; word++) {
      const bits = mask[word]! & ~this.optional[word]!;
      h = Math.imul(((h << 13) | (h >>> 19)) ^ bits, 0xc2b2ae3d);
    }
    h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d);
    h = Math.imul(h ^ (h >>> 12), 0x297a2d39);
    return h ^ (h >>> 15);
  }
}
