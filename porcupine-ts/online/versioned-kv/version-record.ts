import { START, type VersionSummary } from '../../exact/versioned-kv/frontier.ts';
import type { Spans } from '../../exact/versioned-kv/spans.ts';
import { NEVER } from '../../history/timeline.ts';
import type {
  VersionedKvInput,
  VersionedKvOutput,
  VersionedPut,
} from '../../exact/versioned-kv/operation.ts';
import type { OnlineOperation } from '../../model/online-operation.ts';
import { isSameValue } from '../../model/same-value.ts';

/** An operation on a key. */
export type KvOperation = OnlineOperation<VersionedKvInput, VersionedKvOutput>;

/** The state that the online checker keeps for one version of a key. */
export class VersionRecord {
  /**
   * The value that this version holds, or undefined while several are possible. It is unused for
   * version 0, in which the key does not exist.
   */
  value: string | undefined;
  /** The get or put that revealed which value the key has at this version. */
  valueFrom: KvOperation | undefined;
  /** Of the gets that observed this version, the one that returned first. */
  firstSeen: KvOperation | undefined;
  /**
   * Of the gets that observed this version, the one that was called last. For version 0, a put that
   * returned ErrNoKey counts too.
   */
  lastSeen: KvOperation | undefined;
  /** The earliest-returning put whose result proves that this version had been replaced. */
  left: KvOperation | undefined;
  /** The put that specified this version and returned OK. */
  written: KvOperation | undefined;
  /**
   * The puts that specified this version and whose effect is unknown. The list is cleared once a
   * put at this version returns OK, because none of the others can then have succeeded.
   */
  unsure: KvOperation[] = [];
  /** The completed puts that specified this version and may have been rejected. */
  refused: KvOperation[] = [];

  /** An upper bound on the number of operations that this record holds. */
  get size(): number {
    return (
      this.unsure.length +
      this.refused.length +
      (this.valueFrom === undefined ? 0 : 1) +
      (this.firstSeen === undefined ? 0 : 1) +
      (this.lastSeen === undefined ? 0 : 1) +
      (this.left === undefined ? 0 : 1) +
      (this.written === undefined ? 0 : 1)
    );
  }

  /**
   * Records that an operation observed this version, which therefore lasted at least until that
   * operation was called.
   */
  sawUntil(operation: KvOperation): void {
    if (this.lastSeen === undefined || operation.call > this.lastSeen.call) {
      this.lastSeen = operation;
    }
  }

  /**
   * The latest time at which this version can have been created, according to the gets that
   * observed it.
   */
  get seenBy(): number {
    return this.firstSeen === undefined ? NEVER : lastGap(this.firstSeen);
  }

  /**
   * Returns the puts that may have created the next version, in call order. `value` is the next
   * version's value, if it is known.
   */
  writersOf(value: string | undefined): readonly KvOperation[] {
    if (this.written !== undefined) return [this.written];
    if (this.unsure.length > 1) this.unsure.sort(byCall);
    if (value === undefined) return this.unsure;
    return this.unsure.filter((put) => isSameValue(valueOf(put), value));
  }

  /**
   * Returns the constraints on when this version was created and replaced. To avoid allocations,
   * the result reuses the two lists in `spans`, whose previous contents are overwritten.
   */
  summarize(writers: readonly KvOperation[], spans: SummarySpans): VersionSummary {
    if (this.refused.length > 1) this.refused.sort(byCall);
    fill(spans.writers, writers);
    fill(spans.refusals, this.refused);
    return {
      seenBy: this.seenBy,
      keptUntil: this.lastSeen?.call ?? START,
      leftBy: this.left === undefined ? NEVER : lastGap(this.left),
      ...spans,
    };
  }
}

/**
 * The time ranges of the puts that may have replaced a version (`writers`), and of those that may
 * have been rejected (`refusals`). The two lists are reused for every version to avoid allocations.
 */
export type SummarySpans = Pick<VersionSummary, 'writers' | 'refusals'>;

/** Returns the latest time at which an operation can have taken effect: just before its return. */
export function lastGap({ return: end }: KvOperation): number {
  return end === undefined ? NEVER : end - 1;
}

/** The value that a put writes. */
export function valueOf(put: KvOperation): string {
  return (put.input as VersionedPut).value;
}

function fill(spans: Spans, operations: readonly KvOperation[]): void {
  spans.clear();
  for (const operation of operations) spans.push(operation.call, lastGap(operation));
}

function byCall(a: KvOperation, b: KvOperation): number {
  return a.call - b.call;
}
