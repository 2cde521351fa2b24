import type { Operation } from '../history/operation.ts';
import type { HistoryLineMetadata } from './history-line.ts';

/**
 * Tracks whether a file's IDs increase and each client's operations are in time order. If so, the
 * checks for duplicate IDs and overlapping calls can be skipped.
 */
export class LineOrder {
  /**
   * True if the operation IDs in the file have been increasing so far, which rules out duplicates.
   */
  isRising: boolean = true;
  /**
   * True if each client has so far called only after its previous operation returned. No two
   * operations of one client can then overlap.
   */
  isInTurn: boolean = true;
  /** True if a client has called at the time at which its previous operation returned. */
  hasTies: boolean = false;
  private lastId = -Infinity;
  private readonly endOf = new Map<string | number, number>();

  get isUsual(): boolean {
    return this.isRising && this.isInTurn;
  }

  add({ clientId, call, return: end, metadata }: Operation<unknown, unknown>): void {
    this.follow((metadata as HistoryLineMetadata).id, clientId, call, end);
  }

  /**
   * Records the ID, client and timestamps of the file's next operation. Unlike {@link add}, it does
   * not need an operation object, which saves an allocation.
   */
  follow(id: unknown, clientId: string | number, call: number, end: number = call): void {
    if (typeof id === 'number' && id > this.lastId) this.lastId = id;
    else if (id !== undefined) this.isRising = false;
    const previousEnd = this.endOf.get(clientId) ?? -Infinity;
    if (call < previousEnd) this.isInTurn = false;
    if (call === previousEnd) this.hasTies = true;
    this.endOf.set(clientId, end);
  }
}
