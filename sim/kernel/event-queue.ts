import { TieHeap } from './tie-heap.ts';

/**
 * Number of buckets in the radix heap. Bucket 0 holds the values that are due at the queue's
 * current time. Bucket b holds the values for which b - 1 is the highest bit in which their time
 * differs from the current time.
 */
const BUCKETS = 54;
/** The number of different times that each bucket can hold. */
const WIDTHS = Array.from({ length: BUCKETS }, (_, b) =>
  b === 0 ? 1 : Number(1n << BigInt(b - 1)),
);
const WORD = 0x100000000;
const NONE = -1;

/**
 * The event queue: a radix heap ordered by time, then tie-break, then insertion order.
 *
 * This is the simulator's hottest data structure. Virtual time never goes backwards, so the queue
 * does not need to be fully sorted. A value's bucket is the highest bit in which its time differs
 * from the current time. It moves to a lower bucket only when the current time reaches its bucket,
 * at most once per bit. This avoids comparisons with unpredictable branches, and keeps values with
 * equal times in insertion order. Buckets are linked lists stored in typed arrays.
 */
export class EventQueue<T> {
  // Each queued value has a slot, which indexes `times`, `nexts` and `values`.
  private times = new Float64Array(64);
  private nexts = new Int32Array(64);
  private readonly values: (T | undefined)[] = [];
  private readonly freeSlots: number[] = [];
  // First and last slot of each bucket's linked list.
  private readonly heads = new Int32Array(BUCKETS).fill(NONE);
  private readonly tails = new Int32Array(BUCKETS).fill(NONE);
  /** Bitmaps of the non-empty buckets: `lowMask` for buckets 1 to 32, `highMask` for the rest. */
  private lowMask = 0;
  private highMask = 0;
  /** The queue's current time. No queued value is earlier. */
  private last = 0;
  /**
   * The next multiple of 2^32 after `last`. Earlier times differ from `last` only in the low 32
   * bits.
   */
  private wordEnd = WORD;
  private count = 0;
  /** The values due at `last`, ordered by tie-break. Undefined until a tie-break is first used. */
  private ties: TieHeap | undefined = undefined;

  get size(): number {
    return this.count;
  }

  /** Time of the next value, or Infinity if the queue is empty. */
  get nextTime(): number {
    if (this.count === 0) return Infinity;
    if (this.isNothingDue()) this.advance();
    return this.last;
  }

  /**
   * Adds a value. Values with equal times are ordered by their 32-bit tie-break, then by insertion
   * order. An undefined tie-break counts as 0.
   */
  push(time: number, tie: number | undefined, value: T): void {
    if (time < this.last) this.rebase(time);
    const slot = this.freeSlots.pop() ?? this.values.length;
    if (slot === this.times.length) this.grow();
    this.values[slot] = value;
    this.times[slot] = time;
    if (tie !== undefined) (this.ties ??= this.startTies()).setTieBreak(slot, tie);
    else this.ties?.setTieBreak(slot, 0);
    this.count++;
    this.addToBucket(slot, time);
  }

  /** Removes and returns the first value, or undefined if the queue is empty. */
  pop(): T | undefined {
    if (this.count === 0) return undefined;
    if (this.isNothingDue()) this.advance();
    this.count--;
    const slot = this.ties === undefined ? this.shift() : this.ties.pop();
    const value = this.values[slot];
    this.values[slot] = undefined;
    this.freeSlots.push(slot);
    return value;
  }

  /** Removes every value for which `keep` returns false, preserving the order of the rest. O(n). */
  compact(keep: (value: T) => boolean): void {
    for (const slot of this.takeAll()) {
      if (keep(this.values[slot] as T)) {
        this.addToBucket(slot, this.times[slot] as number);
        continue;
      }
      this.values[slot] = undefined;
      this.freeSlots.push(slot);
      this.count--;
    }
  }

  /**
   * Assigns each value the time returned by `timeOf`, which must not be in the past.
   * @param latest `timeOf` changes no time after this one. The buckets of later times are skipped,
   *   so that the cost does not depend on the faults that a long run has scheduled in advance.
   */
  retime(timeOf: (value: T, time: number) => number, latest: number = Infinity): void {
    const slots = this.ties?.takeAll() ?? [];
    const newTimes: number[] = [];
    let until = latest;
    for (let bucket = 0; bucket < BUCKETS && this.mayHold(bucket, until); bucket++) {
      this.takeBucket(bucket, slots);
      for (const slot of slots.slice(newTimes.length)) {
        const time = timeOf(this.values[slot] as T, this.times[slot] as number);
        newTimes.push(time);
        // A moved value precedes the others of its new bucket, and a rebase moves all values.
        if (time !== this.times[slot]) until = time < this.last ? Infinity : Math.max(until, time);
      }
    }
    for (const [i, slot] of slots.entries()) {
      const time = newTimes[i] as number;
      this.times[slot] = time;
      if (time < this.last) this.rebase(time);
      this.addToBucket(slot, time);
    }
  }

  /** Returns false if this bucket and all higher ones hold only times after `time`. */
  private mayHold(bucket: number, time: number): boolean {
    const width = WIDTHS[bucket] as number;
    return bucket === 0 || (Math.floor(this.last / width) + 1) * width <= time;
  }

  private addToBucket(slot: number, time: number): void {
    let bucket: number;
    if (time < this.wordEnd) {
      // JavaScript's XOR only uses the low 32 bits. That is enough here, because the higher bits of
      // `time` and `last` are equal.
      const difference = time ^ this.last;
      if (difference === 0) {
        if (this.ties !== undefined) return this.ties.push(slot);
        bucket = 0;
      } else {
        bucket = 32 - Math.clz32(difference);
        this.lowMask |= 1 << (bucket - 1);
      }
    } else {
      const difference = Math.floor(time / WORD) ^ Math.floor(this.last / WORD);
      bucket = 64 - Math.clz32(difference);
      this.highMask |= 1 << (bucket - 33);
    }
    this.nexts[slot] = NONE;
    const tail = this.tails[bucket] as number;
    if (tail === NONE) this.heads[bucket] = slot;
    else this.nexts[tail] = slot;
    this.tails[bucket] = slot;
  }

  private isNothingDue(): boolean {
    return this.ties === undefined ? this.heads[0] === NONE : this.ties.size === 0;
  }

  /** Advances to the earliest queued time and redistributes that bucket into lower buckets. */
  private advance(): void {
    const { times, nexts } = this;
    const bucket = this.firstBucket();
    const head = this.heads[bucket] as number;
    let earliest = times[head] as number;
    for (let slot = nexts[head] as number; slot !== NONE; slot = nexts[slot] as number) {
      const time = times[slot] as number;
      if (time < earliest) earliest = time;
    }
    this.empty(bucket);
    this.reach(earliest);
    for (let slot = head; slot !== NONE;) {
      const next = nexts[slot] as number;
      this.addToBucket(slot, times[slot] as number);
      slot = next;
    }
  }

  private firstBucket(): number {
    const { lowMask } = this;
    if (lowMask !== 0) return 32 - Math.clz32(lowMask & -lowMask);
    const { highMask } = this;
    return 64 - Math.clz32(highMask & -highMask);
  }

  private empty(bucket: number): void {
    this.heads[bucket] = NONE;
    this.tails[bucket] = NONE;
    if (bucket > 32) this.highMask &= ~(1 << (bucket - 33));
    else if (bucket > 0) this.lowMask &= ~(1 << (bucket - 1));
  }

  private reach(time: number): void {
    this.last = time;
    if (time >= this.wordEnd || time < this.wordEnd - WORD) {
      this.wordEnd = (Math.floor(time / WORD) + 1) * WORD;
    }
  }

  /** Removes and returns the first slot of bucket 0. */
  private shift(): number {
    const slot = this.heads[0] as number;
    const next = this.nexts[slot] as number;
    this.heads[0] = next;
    if (next === NONE) this.tails[0] = NONE;
    return slot;
  }

  /**
   * Moves the queue's current time backwards. This is needed when `nextTime` has advanced the queue
   * and an earlier value is then pushed, as when a stopped run resumes. Rare, and O(n).
   */
  private rebase(time: number): void {
    const slots = this.takeAll();
    this.reach(time);
    for (const slot of slots) this.addToBucket(slot, this.times[slot] as number);
  }

  /** Empties all buckets and returns their slots. Slots with equal times keep their order. */
  private takeAll(): number[] {
    const slots = this.ties?.takeAll() ?? [];
    for (let bucket = 0; bucket < BUCKETS; bucket++) this.takeBucket(bucket, slots);
    return slots;
  }

  /** Empties a bucket, and appends its slots to `slots`. */
  private takeBucket(bucket: number, slots: number[]): void {
    const { heads, nexts } = this;
    for (let slot = heads[bucket] as number; slot !== NONE; slot = nexts[slot] as number) {
      slots.push(slot);
    }
    this.empty(bucket);
  }

  /** Switches to ordering by tie-break. Values that are already queued get tie-break 0. */
  private startTies(): TieHeap {
    const ties = new TieHeap();
    const slots = this.takeAll();
    for (const slot of slots) ties.setTieBreak(slot, 0);
    this.ties = ties;
    for (const slot of slots) this.addToBucket(slot, this.times[slot] as number);
    return ties;
  }

  private grow(): void {
    const capacity = this.times.length * 2;
    const times = new Float64Array(capacity);
    times.set(this.times);
    this.times = times;
    const nexts = new Int32Array(capacity);
    nexts.set(this.nexts);
    this.nexts = nexts;
  }
}
