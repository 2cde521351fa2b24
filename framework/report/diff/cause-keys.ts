import type { TraceRecord } from '../../../sim/index.ts';

/**
 * Assigns the same key to corresponding events in different traces. Events correspond if they have
 * the same kind, node, label and chain of causes. Event numbers, times and payloads are ignored,
 * because they all shift after the first difference.
 */
export class CauseKeys {
  private readonly keys = new Map<string, number>();

  /**
   * Returns the key of an event.
   * @param cause the key of the event that scheduled it, or 0 for the setup
   * @param twins counts the equal events seen so far in this trace, so that they can be
   *   distinguished by their order
   */
  keyOf(record: TraceRecord, cause: number, twins: Map<string, number>): number {
    const { kind, node = '', label, from = '', to = '' } = record;
    const sort = `${cause} ${kind} ${node} ${label} ${from} ${to}`;
    const twin = twins.get(sort) ?? 0;
    twins.set(sort, twin + 1);
    const name = `${sort} ${twin}`;
    const known = this.keys.get(name);
    if (known !== undefined) return known;
    const key = this.keys.size + 1;
    this.keys.set(name, key);
    return key;
  }
}
