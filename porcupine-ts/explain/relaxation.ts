import { NEVER, timelineOf } from '../history/timeline.ts';
import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';

/**
 * Builds weaker versions of one part (partition) of a history. In a weaker version, only some
 * operations keep their results.
 *
 * The other operations cannot simply be deleted, because a read may have observed what they wrote.
 * Instead they are **relaxed** into pending operations, which may take effect at any time after
 * their call, or never. This includes reads and rejected writes, because only their results show
 * that they changed nothing. Only operations called after the last kept result are omitted, because
 * they cannot be ordered before it.
 *
 * Every linearization of the part, up to that result, is also one of the relaxed part. So if the
 * relaxed part is illegal, the original is too, and the kept results alone are contradictory.
 */
export class Relaxation<I, O> {
  private readonly part: Part<I, O>;
  /** For each operation, a pending copy of it that has no return and no result. */
  private readonly pending: readonly Operation<I, O>[];

  constructor(part: Part<I, O>) {
    this.part = part;
    this.pending = part.operations.map((operation) => {
      const { clientId, input, call, return: end, metadata } = operation;
      if (end === undefined) return operation;
      return { clientId, input, call, ...(metadata === undefined ? {} : { metadata }) };
    });
  }

  /**
   * Returns a weaker copy of the partition, in which only the completed operations in `kept` have
   * results. The other operations become pending.
   * @param from - an index into the time-ordered list of calls and returns. Operations that
   * returned before it are omitted. Default: none are omitted.
   */
  keeping(kept: readonly number[], from: number = 0): Part<I, O> {
    const { key, operations, indices, timeline } = this.part;
    const { operationCount, entries, callAt, returnAt } = timeline;
    const counts = new Uint8Array(operationCount);
    let horizon = 0;
    for (const operation of kept) {
      counts[operation] = 1;
      horizon = Math.max(horizon, returnAt[operation]!);
    }
    // Omit the operations that were called after every operation in `kept` had returned, and assign
    // new consecutive indices to the rest.
    const renumbered = new Int32Array(operationCount).fill(-1);
    const chosen: number[] = [];
    for (let operation = 0; operation < operationCount; operation++) {
      if (callAt[operation]! > horizon || returnAt[operation]! < from) continue;
      renumbered[operation] = chosen.length;
      chosen.push(operation);
    }
    const ordered = new Int32Array(chosen.length + kept.length);
    let position = 0;
    for (const entry of entries.subarray(0, horizon + 1)) {
      const operation = entry - operationCount;
      if (renumbered[entry % operationCount] === -1) continue;
      if (operation < 0) ordered[position++] = renumbered[entry]!;
      else if (counts[operation] === 1) {
        ordered[position++] = chosen.length + renumbered[operation]!;
      }
    }
    return {
      key,
      operations: chosen.map((operation) =>
        counts[operation] === 1 ? operations[operation]! : this.pending[operation]!,
      ),
      indices: Int32Array.from(chosen, (operation) => indices[operation]!),
      timeline: timelineOf(ordered, chosen.length),
    };
  }
}

/** Returns the completed operations of a part, in call order. */
export function returnedByCall({ timeline }: Part<unknown, unknown>): number[] {
  const { entries, operationCount, returnAt } = timeline;
  return Array.from(entries).filter(
    (entry) => entry < operationCount && returnAt[entry]! !== NEVER,
  );
}
