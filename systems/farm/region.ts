/** One machine's replica of a memory region, either the primary or a backup (§3). */
import type { ObjectRead, WriteRecord } from './contract.ts';
import { type FarmRules, PROGRESS, type Progress } from './rules.ts';

/**
 * A transaction whose records a replica has not truncated yet. `seen` is the furthest commit step
 * for which the replica has received a record.
 */
interface KnownTransaction {
  readonly record: WriteRecord;
  readonly seen: Progress;
}

/** The state that the replicas of a region exchange during recovery (§5.3, steps 3 to 5). */
export interface RegionState {
  readonly region: string;
  readonly known: readonly KnownTransaction[];
  readonly truncated: readonly string[];
  /** True if the sender is a new replica, which needs the region's objects. */
  readonly isEmpty?: boolean;
  /** The primary's objects, by key. They are sent only if a replica needs them (§5.4). */
  readonly objects?: readonly (readonly [key: string, object: StoredObject])[];
}

type StoredObject = Pick<ObjectRead, 'version' | 'value'>;

export class Region {
  readonly name: string;
  readonly objects: Map<string, StoredObject> = new Map();
  /**
   * True if this replica serves reads, which requires that it is the primary and has restored its
   * locks after the last configuration change.
   */
  isOpen = false;
  /** True while this is a new replica that has not received the region's objects. */
  isEmpty = false;
  /** The transactions that have not been truncated, by ID. */
  readonly known: Map<string, KnownTransaction> = new Map();
  readonly truncated: Set<string> = new Set();
  private readonly rules: FarmRules;
  private readonly initialValue: number;
  /**
   * The IDs of the transactions that hold each key's lock. During recovery, several transactions
   * can hold the same lock.
   */
  private readonly locks = new Map<string, ReadonlySet<string>>();

  constructor(name: string, initialValue: number, rules: FarmRules) {
    this.name = name;
    this.initialValue = initialValue;
    this.rules = rules;
  }

  read(key: string): ObjectRead {
    const { version, value } = this.objects.get(key) ?? { version: 0, value: this.initialValue };
    return { version, value, isLocked: this.locks.has(key) };
  }

  /**
   * Locks all objects in a LOCK record and returns true (§4, step 1). If any of them is already
   * locked or has a different version, locks nothing and returns false.
   */
  lock(record: WriteRecord): boolean {
    this.learn({ record, seen: 'lock' });
    const isFree = record.writes.every(({ key, version }) => {
      const object = this.read(key);
      return !object.isLocked && object.version === version;
    });
    if (isFree) this.hold(record);
    return isFree;
  }

  get lockedKeys(): string[] {
    return [...this.locks.keys()];
  }

  /** Locks the objects of a record, even if other transactions have locked them too. */
  private hold({ tx, writes }: WriteRecord): void {
    for (const { key } of writes) this.locks.set(key, new Set([...this.holders(key), tx]));
  }

  /** Locks the objects of all recovering transactions (§5.3, step 4). */
  holdAll(): void {
    for (const { record } of this.known.values()) this.hold(record);
  }

  private release({ tx, writes }: WriteRecord): void {
    for (const { key } of writes) {
      const others = [...this.holders(key)].filter((other) => other !== tx);
      if (others.length === 0) this.locks.delete(key);
      else this.locks.set(key, new Set(others));
    }
  }

  private holders(key: string): Iterable<string> {
    return this.locks.get(key) ?? [];
  }

  /**
   * Stores a transaction's record and its commit step, `seen`. If this replica has already seen a
   * later step in the order of `PROGRESS`, it keeps the later step.
   */
  learn({ record, seen }: KnownTransaction): void {
    const { tx } = record;
    if (this.truncated.has(tx)) return;
    const before = this.known.get(tx)?.seen ?? 'lock';
    const strongest = PROGRESS.findLast((progress) => progress === before || progress === seen)!;
    this.known.set(tx, { record, seen: strongest });
  }

  /** Installs a transaction's values, and releases its locks. */
  commit(tx: string): void {
    const known = this.known.get(tx);
    if (known === undefined) return;
    this.learn({ record: known.record, seen: 'commit-primary' });
    this.install(known.record);
    this.release(known.record);
  }

  abort(tx: string): void {
    const known = this.known.get(tx);
    if (known === undefined) return;
    this.learn({ record: known.record, seen: 'abort' });
    this.release(known.record);
  }

  /**
   * Discards a transaction's record, after applying its writes unless it was aborted. For a backup,
   * this is the first time that the writes are applied (§4, step 5).
   */
  truncate(tx: string): void {
    const known = this.known.get(tx);
    this.truncated.add(tx);
    if (known === undefined) return;
    if (known.seen !== 'abort') this.install(known.record);
    this.release(known.record);
    this.known.delete(tx);
  }

  private install({ writes }: WriteRecord): void {
    for (const { key, version, value } of writes) {
      if (this.rules.isNewer(version + 1, this.read(key).version)) {
        this.objects.set(key, { version: version + 1, value });
      }
    }
  }

  get state(): RegionState {
    const { name: region, known, truncated, isEmpty } = this;
    return {
      region,
      known: [...known.values()],
      truncated: [...truncated],
      ...(isEmpty && { isEmpty }),
    };
  }

  /**
   * Merges another replica's recovery state into this replica. Transactions that the other replica
   * has truncated are already decided, so this replica truncates them too.
   */
  adopt({ known, truncated, objects }: RegionState): void {
    if (this.isEmpty && objects !== undefined) {
      for (const [key, object] of objects) this.objects.set(key, object);
      this.isEmpty = false;
    }
    for (const tx of truncated) this.truncate(tx);
    for (const one of known) this.learn(one);
  }
}
