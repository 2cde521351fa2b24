import { certify } from '../certify.ts';
import { decideVersionedKv } from '../exact/versioned-kv/decide.ts';
import type {
  VersionedKvInput,
  VersionedKvOperation,
  VersionedKvOutput,
} from '../exact/versioned-kv/operation.ts';
import type { OperationList } from '../history/operation.ts';
import { timelineOfStamps } from '../history/timeline.ts';
import { versionedKvModel } from '../models/versioned-kv.ts';
import type { HistoryLineMetadata } from './history-line.ts';
import { type KvLine, operationOf } from './kv-line.ts';

const ERRORS: readonly KvLine['err'][] = ['OK', 'ErrNoKey', 'ErrVersion', 'ErrMaybe'];

/**
 * The operations on one key. Most are stored as one array per field (columns), which takes a fifth
 * of the memory of one object per operation.
 */
export class PackedKey implements OperationList<VersionedKvInput, VersionedKvOutput> {
  private readonly key: string;
  private readonly lines: number[] = [];
  private readonly ids: (string | number)[] = [];
  private readonly clients: (string | number)[] = [];
  private readonly calls: number[] = [];
  private readonly returns: number[] = [];
  private readonly areGets: boolean[] = [];
  private readonly values: string[] = [];
  private readonly versions: number[] = [];
  /**
   * The error code of each operation, as an index into {@link ERRORS}. This avoids storing one
   * string per line.
   */
  private readonly errors: number[] = [];
  private readonly others: VersionedKvOperation[] = [];

  constructor(key: string) {
    this.key = key;
  }

  /** The total number of operations on this key, however they are stored. */
  get size(): number {
    return this.lines.length + this.others.length;
  }

  add(line: KvLine): void {
    this.lines.push(line.line);
    this.ids.push(line.id);
    this.clients.push(line.clientId);
    this.calls.push(line.call);
    this.returns.push(line.return);
    this.areGets.push(line.isGet);
    this.values.push(line.value);
    this.versions.push(line.version);
    this.errors.push(ERRORS.indexOf(line.err));
  }

  /**
   * Stores an operation as an ordinary object instead of in the compact per-field arrays. This is
   * for unusual lines that only the full JSON parser could read.
   */
  addOther(operation: VersionedKvOperation): void {
    this.others.push(operation);
  }

  /**
   * Quickly checks the operations on this key. Returns true if they are linearizable, and false if
   * a full check is needed. It creates operation objects only on demand, which saves a sixth of the
   * time.
   *
   * It treats each ErrMaybe put as completed. That is stricter than treating the put as pending, so
   * a linearization found here is valid under both readings.
   */
  isLinearizable(): boolean {
    if (this.others.length > 0) return false;
    const { length } = this;
    const stamps = new Float64Array(2 * length);
    stamps.set(this.calls);
    stamps.set(this.returns, length);
    const part = { operations: this, timeline: timelineOfStamps(stamps, length) };
    const decision = decideVersionedKv(part, 'strict');
    if (decision?.verdict !== 'ok') return false;
    certify(versionedKvModel, part, decision.order);
    return true;
  }

  /**
   * The number of operations in the compact per-field arrays. It excludes those from `addOther`.
   */
  get length(): number {
    return this.lines.length;
  }

  /** Builds an operation object from the entries at `index` in the compact per-field arrays. */
  at(index: number): VersionedKvOperation {
    return operationOf({
      line: this.lines[index]!,
      id: this.ids[index]!,
      clientId: this.clients[index]!,
      call: this.calls[index]!,
      return: this.returns[index]!,
      isGet: this.areGets[index]!,
      key: this.key,
      value: this.values[index]!,
      version: this.versions[index]!,
      err: ERRORS[this.errors[index]!]!,
    });
  }

  /** Returns all operations in line order. */
  operations(): VersionedKvOperation[] {
    const all = this.lines.map((_, index) => this.at(index));
    return this.others.length === 0 ? all : inLineOrder([...all, ...this.others]);
  }
}

/** Sorts operations by line number. */
export function inLineOrder(operations: VersionedKvOperation[]): VersionedKvOperation[] {
  const lineOf = ({ metadata }: VersionedKvOperation) => (metadata as HistoryLineMetadata).line;
  return operations.sort((a, b) => lineOf(a) - lineOf(b));
}
