/**
 * A partition of a table: Idziorek and others, *Distributed Transactions at Scale in Amazon
 * DynamoDB*, USENIX ATC 2023, §3.3. No request ever waits. A partition rejects a transaction that
 * arrives out of timestamp order, or that needs an item of another prepared transaction.
 */
import { JsonMachine, ownValue } from '../parts/json-machine.ts';
import type { DynamoPartition, PartitionConfig, PartitionSummary } from './contract.ts';
import type {
  Found,
  Operation,
  PartitionRequest,
  PrepareRequest,
  Refusal,
  Vote,
  WriteRequest,
} from './messages.ts';

/**
 * A partition's full state. It is replaced on each change and never modified, so it can also serve
 * as the `PartitionSummary`.
 */
export interface PartitionState extends PartitionSummary {
  /** Maps each reserved key to the prepared transaction that writes it or has a condition on it. */
  readonly pending: ReadonlyMap<string, PrepareRequest>;
}

/**
 * The partition's timestamp comparisons, as separate functions so that a known bug (see `bugs.ts`)
 * can replace one of them.
 */
export const partitionRules = {
  /** Returns true if a transaction's timestamp `ts` is later than the item's last write (§3.2). */
  isInOrder: (ts: number, last: number): boolean => ts > last,
  /**
   * Returns the timestamp to use for an item that does not exist. The item may have been deleted,
   * so this is the highest timestamp of any delete on the partition (§3.3).
   */
  writtenWhileMissing: (lastDelete: number): number => lastDelete,
};
export type PartitionRules = typeof partitionRules;

export class Partition extends JsonMachine<PartitionState> implements DynamoPartition {
  private readonly firstValue: number;
  private readonly rules: PartitionRules;

  constructor({ firstValue }: PartitionConfig, rules: PartitionRules) {
    super({ items: {}, pending: new Map(), deleted: { ts: 0, lsn: 0 }, written: {}, lsn: 0 });
    this.firstValue = firstValue;
    this.rules = rules;
  }

  doOp(request: PartitionRequest): Vote | readonly Found[] | 'done' {
    if (request.op === 'get') return request.keys.map((key) => this.read(key));
    const before = this.state;
    const reply = this.execute(request);
    // A refused prepare or a duplicate changes nothing, and so costs no write to the disk.
    if (this.state !== before) this.update({ lsn: before.lsn + 1 });
    return reply;
  }

  private execute(request: Exclude<PartitionRequest, { op: 'get' }>): Vote | 'done' {
    if (request.op === 'prepare') return this.prepare(request);
    if (request.op === 'write') return this.write(request);
    this.finish(request.id, request.op === 'commit');
    return 'done';
  }

  pending(): ReadonlyMap<string, string> {
    return new Map([...this.state.pending].map(([key, { id }]) => [key, id]));
  }

  summary(): PartitionSummary {
    return this.state;
  }

  private read(key: string): Found {
    const { value, lsn } = this.item(key);
    return { key, value, lsn, isPending: this.state.pending.has(key) };
  }

  private item(key: string): PartitionState['items'][string] {
    const { items, deleted } = this.state;
    return ownValue(items, key) ?? { value: this.firstValue, ...deleted };
  }

  /** Votes on a transaction. A yes reserves its items until a commit or cancel arrives. */
  private prepare(request: PrepareRequest): Vote {
    const { id, ts, operations } = request;
    // Skip the items that this transaction has already reserved, so that a duplicate prepare gets a
    // yes again instead of a conflict.
    const unmarked = operations.filter(({ key }) => this.state.pending.get(key)?.id !== id);
    for (const operation of unmarked) {
      const refusal = this.validate(operation, ts);
      if (refusal !== undefined) return refusal;
    }
    if (unmarked.length > 0) this.markPending(unmarked, request);
    return 'yes';
  }

  /**
   * Reserves items for a prepared transaction. This includes items on which the transaction only
   * has a condition, so that the condition still holds when the transaction commits.
   */
  protected markPending(operations: readonly Operation[], request: PrepareRequest): void {
    const marks = operations.map(({ key }) => [key, request] as const);
    this.update({ pending: new Map([...this.state.pending, ...marks]) });
  }

  /** Returns the reason to reject an operation, or undefined if there is none. */
  private validate({ key, expected }: Operation, ts: number): Refusal | undefined {
    const { items, pending, deleted } = this.state;
    if (pending.has(key)) return 'conflict';
    const last = ownValue(items, key)?.ts ?? this.rules.writtenWhileMissing(deleted.ts);
    if (!this.rules.isInOrder(ts, last)) return 'too late';
    const isAsExpected = expected === undefined || expected === this.item(key).value;
    return isAsExpected ? undefined : 'condition failed';
  }

  /**
   * Commits or cancels a prepared transaction. Does nothing if the transaction has no reserved
   * items, for example because the request is a duplicate.
   */
  private finish(id: string, isCommitted: boolean): void {
    const marks = [...this.state.pending];
    const own = marks.find(([, request]) => request.id === id)?.[1];
    if (own === undefined) return;
    if (isCommitted) for (const operation of own.operations) this.apply(operation, own.ts);
    this.update({ pending: new Map(marks.filter(([, request]) => request.id !== id)) });
  }

  private apply({ op, key, value = 0 }: Operation, ts: number): void {
    const { items, deleted } = this.state;
    const lsn = this.state.lsn + 1;
    if (op === 'check') {
      this.raiseTimestamp(key, ts);
    } else if (op === 'delete') {
      const { [key]: _, ...others } = items;
      this.update({ items: others, deleted: { ts: Math.max(ts, deleted.ts), lsn } });
    } else {
      const before = op === 'update' ? this.item(key).value : 0;
      this.update({ items: { ...items, [key]: { value: before + value, ts, lsn } } });
    }
  }

  /**
   * Gives a committed transaction's timestamp to an item that it has only checked (§3.3). A write
   * with an earlier timestamp could otherwise change the item, and be serialized after the check.
   */
  protected raiseTimestamp(key: string, ts: number): void {
    const { items, deleted } = this.state;
    const item = ownValue(items, key);
    if (item === undefined) this.update({ deleted: { ...deleted, ts: Math.max(ts, deleted.ts) } });
    else this.update({ items: { ...items, [key]: { ...item, ts } } });
  }

  /**
   * Executes a write outside any transaction, with a timestamp just above that of the item's last
   * write.
   */
  private write({ id, client, number, operation }: WriteRequest): Vote {
    const { written } = this.state;
    const last = written[client];
    if (number === last?.number) return last.answer;
    // A lower sequence number marks a late duplicate. The client no longer waits for its reply.
    if (last !== undefined && number < last.number) return 'too late';
    const ts = this.item(operation.key).ts + 1;
    const answer = this.validate(operation, ts) ?? 'yes';
    this.update({ written: { ...written, [client]: { id, number, answer } } });
    if (answer === 'yes') this.apply(operation, ts);
    return answer;
  }

  private update(fields: Partial<PartitionState>): void {
    this.state = { ...this.state, ...fields };
  }
}
