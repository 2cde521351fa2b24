import { contentKeyIfAny } from '../model/content-key.ts';
import type { OnlineOperation } from '../model/online-operation.ts';
import { hasNoEffect } from '../reading/doubt.ts';

const NO_SLOT = -1;

/**
 * The operations whose call the online checker has processed, but not their return. Each holds a
 * slot, which is its bit in the masks that record which operations have taken effect. An abandoned
 * operation keeps its slot until it has certainly taken effect, which may be never.
 */
export class OpenSlots<I, O> {
  /**
   * The operation in each slot (bit position in a mask). A free slot keeps its last operation until
   * it is reused.
   */
  readonly operations: OnlineOperation<I, O>[] = [];
  /** A bit mask of the abandoned operations, which may or may not take effect. */
  optional: Int32Array = new Int32Array(0);
  /** For each slot (bit position), 1 if its operation is known to be read-only, and otherwise 0. */
  readonly readOnly: number[] = [];

  private readonly isReadOnly: (operation: OnlineOperation<I, O>) => boolean;
  private readonly slotOf = new Map<OnlineOperation<I, O>, number>();
  private readonly free: number[] = [];
  /**
   * The bit positions of the operations that were added since the last call of `settle`. It is not
   * yet recorded whether those operations are read-only or were abandoned.
   */
  private fresh: number[] = [];
  /**
   * For each abandoned operation, the slot (bit position) of an earlier abandoned operation with
   * the same input. The two are interchangeable, so the earlier one is always applied first.
   */
  private readonly twin: number[] = [];
  /** For each input, the slot (bit position) of the latest abandoned operation with that input. */
  private readonly lastAlike = new Map<string, number>();

  constructor(isReadOnly: (operation: OnlineOperation<I, O>) => boolean) {
    this.isReadOnly = isReadOnly;
  }

  /** The number of operations that currently have a bit position assigned. */
  get size(): number {
    return this.slotOf.size;
  }

  /** Returns true if the operation has been added with `take` and not yet released. */
  has(operation: OnlineOperation<I, O>): boolean {
    return this.slotOf.has(operation);
  }

  /** The slots (bit positions) that are currently assigned to operations. */
  get used(): Iterable<number> {
    return this.slotOf.values();
  }

  /** Returns an operation's slot, which is its bit position in the masks of applied operations. */
  of(operation: OnlineOperation<I, O>): number {
    return this.slotOf.get(operation)!;
  }

  /** Adds an operation, and assigns it a free slot (bit position). */
  take(operation: OnlineOperation<I, O>): void {
    const slot = this.free.pop() ?? this.operations.length;
    this.operations[slot] = operation;
    this.slotOf.set(operation, slot);
    this.fresh.push(slot);
  }

  /** Removes the operation in a slot (bit position), so that another operation can use the slot. */
  release(slot: number): void {
    this.slotOf.delete(this.operations[slot]!);
    this.free.push(slot);
    if (!this.isOptional(slot)) return;
    this.optional[slot >>> 5]! &= ~(1 << (slot & 31));
    for (let other = 0; other < this.twin.length; other++) {
      if (this.twin[other] === slot) this.twin[other] = NO_SLOT;
    }
    for (const [input, last] of this.lastAlike) {
      if (last === slot) this.lastAlike.delete(input);
    }
  }

  /**
   * For each operation that was added since the last call of this method, records whether it is
   * read-only and whether it was abandoned. Call this method only after all of those operations
   * have returned or been abandoned.
   */
  settle(): void {
    const words = (this.operations.length + 31) >>> 5;
    if (words > this.optional.length) {
      const wider = new Int32Array(words);
      wider.set(this.optional);
      this.optional = wider;
    }
    for (const slot of this.fresh) {
      const operation = this.operations[slot]!;
      this.twin[slot] = NO_SLOT;
      this.readOnly[slot] = this.isReadOnly(operation) ? 1 : 0;
      if (hasNoEffect(operation)) this.release(slot);
      else if (operation.return === undefined) this.setOptional(slot, operation.input);
    }
    this.fresh = [];
  }

  /** Returns true if the operation at bit position `slot` was abandoned. */
  isOptional(slot: number): boolean {
    return hasBit(this.optional, slot);
  }

  /**
   * Returns true if the operation at bit position `slot` may take effect next, given the operations
   * in `mask` that have already taken effect. Abandoned operations with equal inputs are
   * interchangeable, so only the first of them that is not in `mask` may be next.
   */
  mayFollow(mask: Int32Array, slot: number): boolean {
    if (hasBit(mask, slot)) return false;
    const twin = this.twin[slot]!;
    return twin === NO_SLOT || hasBit(mask, twin);
  }

  private setOptional(slot: number, input: I): void {
    setBit(this.optional, slot);
    const content = contentKeyIfAny(input);
    if (content === undefined) return;
    this.twin[slot] = this.lastAlike.get(content) ?? NO_SLOT;
    this.lastAlike.set(content, slot);
  }
}

/** Returns true if bit number `slot` of the mask is set. */
export function hasBit(mask: Int32Array, slot: number): boolean {
  return ((mask[slot >>> 5]! >>> (slot & 31)) & 1) === 1;
}

/** Sets bit number `slot` of the mask. */
export function setBit(mask: Int32Array, slot: number): void {
  mask[slot >>> 5]! |= 1 << (slot & 31);
}

/** Clears bit number `slot` of the mask. */
export function clearBit(mask: Int32Array, slot: number): void {
  mask[slot >>> 5]! &= ~(1 << (slot & 31));
}
