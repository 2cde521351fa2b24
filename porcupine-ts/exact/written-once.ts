import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';
import { INITIAL_BLOCK, NONE } from './blocks/blocks.ts';
import type { Decision, Evidence } from '../model/decision.ts';
import { formatValue, type OperationText } from './operation-phrases.ts';
import { BlockObject } from './blocks/block-object.ts';

/** The effect of an operation on a write-once register. */
export type OnceEffect =
  /** `wrote` says whether this write succeeded, or is undefined if that is unknown. */
  | { readonly kind: 'write'; readonly value: unknown; readonly wrote: boolean | undefined }
  /** `value` is null if nothing had been written. */
  | { readonly kind: 'read'; readonly value: unknown }
  | { readonly kind: 'nothing' };

/**
 * A write-once register has one successful write. These three sort keys order the operations that
 * precede that write, the write itself, and the operations that follow it.
 */
const BEFORE = 0;
const WRITE = 1;
const AFTER = 2;

/**
 * Decides a history of a write-once register, which only requires finding the successful write.
 * Unlike most exact algorithms, it never needs the general search.
 *
 * If several writes may have succeeded, it is safe to assume that the one called first did. All
 * other completed writes must take effect after the successful write, so an earlier call only
 * leaves them more time.
 *
 * @param effectOf - must use null for the absence of a value
 */
export function decideWrittenOnce<I, O>(
  part: Part<I, O>,
  effectOf: (operation: Operation<I, O>) => OnceEffect,
): Decision | undefined {
  const register = new WrittenOnce(part, part.operations.map(effectOf));
  return register.decide(register.findDisagreement() ?? register.fillBlocks());
}

class WrittenOnce extends BlockObject<OnceEffect> {
  describeState(): string {
    return 'the register must have kept its state';
  }

  describeInvariant(): string {
    return 'a write-once register is never overwritten or cleared';
  }

  /** Finds two operations that report different values, or two successful writes. */
  findDisagreement(): Evidence | undefined {
    let first = NONE;
    for (const [operation, effect] of this.effects.entries()) {
      if (!this.returned(operation) || !knowsValue(effect)) continue;
      if (first === NONE) {
        first = operation;
        continue;
      }
      const other = this.effects[first] as { value: unknown };
      const twice = effect.kind === 'write' && this.effects[first]!.kind === 'write';
      if (effect.value === other.value && !twice) {
        // Compare the remaining operations with this write instead of with an earlier read.
        // Otherwise a second successful write of the same value would go unnoticed.
        if (effect.kind === 'write') first = operation;
        continue;
      }
      const clientSawOneWrite = this.wording.did(first);
      const clientSawAnotherWrite = this.wording.did(operation);
      return {
        kind: twice ? 'two writes accepted' : 'two values',
        reason:
          `${this.wording.keyPrefix}${clientSawOneWrite}, and ${clientSawAnotherWrite}, ` +
          'but the register accepts only one write',
        culprit: operation,
        operations: [first, operation],
      };
    }
    return undefined;
  }

  fillBlocks(): Evidence | undefined {
    const { blocks, effects } = this;
    const writer = this.findWriter();
    for (const [operation, effect] of effects.entries()) {
      if (operation === writer) blocks.place(operation, INITIAL_BLOCK, WRITE);
      else if (!this.returned(operation)) continue;
      else if (effect.kind === 'nothing') blocks.release(operation);
      else if (effect.kind === 'read' && effect.value === null) {
        blocks.place(operation, INITIAL_BLOCK, BEFORE);
      } else if (writer === NONE) return this.explainUnwrittenValue(operation);
      else blocks.place(operation, INITIAL_BLOCK, AFTER);
    }
    return undefined;
  }

  /**
   * Returns the write that set the write-once register. That is the write that reported success. If
   * none did, it is the earliest-called write that may have succeeded.
   */
  private findWriter(): number {
    const { effects } = this;
    const claimedBy = effects.findIndex(
      (effect, operation) =>
        effect.kind === 'write' && effect.wrote === true && this.returned(operation),
    );
    if (claimedBy !== NONE) return claimedBy;
    const knowing = effects.find(
      (effect, operation) => this.returned(operation) && knowsValue(effect),
    ) as { value: unknown } | undefined;
    const { callAt } = this.part.timeline;
    const needed = effects.some(
      (effect, operation) =>
        this.returned(operation) && (effect.kind === 'write' || knowsValue(effect)),
    );
    let writer = NONE;
    if (!needed) return writer;
    for (const [operation, effect] of effects.entries()) {
      if (effect.kind !== 'write' || effect.wrote !== undefined) continue;
      if (knowing !== undefined && effect.value !== knowing.value) continue;
      if (writer === NONE || callAt[operation]! < callAt[writer]!) writer = operation;
    }
    return writer;
  }

  private explainUnwrittenValue(operation: number): Evidence {
    const { wording } = this;
    const clientFoundRegisterWritten = wording.did(operation);
    return {
      kind: 'value that nobody wrote',
      reason:
        `${wording.keyPrefix}${clientFoundRegisterWritten}, ` +
        'but no earlier write can have succeeded',
      culprit: operation,
      operations: [operation],
    };
  }

  protected textOf(effect: OnceEffect): OperationText {
    if (effect.kind === 'nothing') {
      return { did: 'read', done: 'read', what: 'an unknown value', changes: false };
    }
    const what = formatValue(effect.value);
    if (effect.kind === 'read') return { did: 'read', done: 'read', what, changes: false };
    return effect.wrote === false
      ? { did: 'failed to write', done: 'failed to write', what, changes: false }
      : { did: 'wrote', done: 'written', what, changes: true };
  }
}

/** Returns true if an operation's result shows which value the write-once register holds. */
function knowsValue(
  effect: OnceEffect,
): effect is Exclude<OnceEffect, { readonly kind: 'nothing' }> {
  if (effect.kind === 'read') return effect.value !== null;
  return effect.kind === 'write' && effect.wrote === true;
}
