/**
 * The number of distinct sequence numbers, 2^21. A 21-bit sequence number and a 32-bit tie-break
 * fit together in one safe integer (53 bits).
 */
const SEQUENCES = 0x200000;

/**
 * A binary heap of the event queue's entries (slots) that are due at the same instant, ordered by a
 * random 32-bit tie-break. Entries with equal tie-breaks are ordered by a sequence number, so the
 * order is always deterministic. The sequence number wraps after about two million entries.
 */
export class TieHeap {
  private readonly slots: number[] = [];
  /** The sort key of each slot, which combines its tie-break and sequence number. */
  private readonly orders: number[] = [];
  private sequence = 0;

  get size(): number {
    return this.slots.length;
  }

  setTieBreak(slot: number, tie: number): void {
    this.orders[slot] = tie * SEQUENCES + (this.sequence++ % SEQUENCES);
  }

  push(slot: number): void {
    const { slots } = this;
    let i = slots.length;
    slots.push(slot);
    while (i > 0) {
      const parent = (i - 1) >> 1;
      if (this.isFirst(slots[parent] as number, slot)) break;
      slots[i] = slots[parent] as number;
      i = parent;
    }
    slots[i] = slot;
  }

  /** Removes and returns the slot with the lowest tie-break. The heap must not be empty. */
  pop(): number {
    const { slots } = this;
    const first = slots[0] as number;
    const slot = slots.pop() as number;
    if (slots.length === 0) return first;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= slots.length) break;
      const right = child + 1;
      if (right < slots.length && this.isFirst(slots[right] as number, slots[child] as number)) {
        child = right;
      }
      if (this.isFirst(slot, slots[child] as number)) break;
      slots[i] = slots[child] as number;
      i = child;
    }
    slots[i] = slot;
    return first;
  }

  takeAll(): number[] {
    return this.slots.splice(0);
  }

  private isFirst(a: number, b: number): boolean {
    return (this.orders[a] as number) < (this.orders[b] as number);
  }
}
