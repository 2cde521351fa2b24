import { ModelError } from '../model/model-error.ts';
import type { Model } from '../model/model.ts';
import type { Part } from '../history/partition.ts';
import type { Prefix } from './prefix.ts';

/** Returned when no read-only operation is left. */
export const NO_READ = -1;

/** The operations whose output proves that they change no state. */
export class ReadOnlyOperations {
  private readonly modelName: string;
  private readonly byReturn: Int32Array;
  private readonly flags: Uint8Array;
  /**
   * With the operations sorted by return time, `nextRank[i]` is the index of the first read-only
   * operation at or after index i.
   */
  private readonly nextRank: Int32Array;

  constructor(model: Model<unknown, unknown, unknown>, part: Part<unknown, unknown>) {
    const { byReturn, returnedCount } = part.timeline;
    this.modelName = model.name;
    this.byReturn = byReturn;
    this.flags = Uint8Array.from(part.operations, ({ input, output }) =>
      output !== undefined && model.isReadOnly?.(input, output) === true ? 1 : 0,
    );
    this.nextRank = new Int32Array(returnedCount + 1).fill(returnedCount);
    for (let rank = returnedCount - 1; rank >= 0; rank--) {
      this.nextRank[rank] = this.flags[byReturn[rank]!] === 1 ? rank : this.nextRank[rank + 1]!;
    }
  }

  /** Returns true if the operation is read-only. */
  has(operation: number): boolean {
    return this.flags[operation] === 1;
  }

  /**
   * Returns the earliest-returning read-only operation that is not linearized yet, as an index into
   * `Timeline.byReturn`. Returns {@link NO_READ} if there is none.
   */
  firstLeft(prefix: Prefix): number {
    const { byReturn, nextRank } = this;
    let rank = nextRank[prefix.front]!;
    // Skip the read-only operations that are already linearized. There are few of them, because
    // each must be concurrent with the earliest-returning operation that is not linearized yet.
    while (rank < byReturn.length && prefix.has(byReturn[rank]!)) rank = nextRank[rank + 1]!;
    return rank < byReturn.length ? rank : NO_READ;
  }

  /** Throws a ModelError for an operation that was declared read-only but changed the state. */
  refuse(input: unknown): never {
    throw new ModelError(
      this.modelName,
      `isReadOnly returned true for ${JSON.stringify(input)}, but step changed the state`,
    );
  }
}
