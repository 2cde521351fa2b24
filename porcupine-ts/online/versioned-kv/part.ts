import { claimOfGet, IMPOSSIBLE, isVersion } from '../../exact/versioned-kv/claims.ts';
import { Frontier, START } from '../../exact/versioned-kv/frontier.ts';
import { Intervals } from '../../exact/versioned-kv/intervals.ts';
import { Spans } from '../../exact/versioned-kv/spans.ts';
import { NEVER } from '../../history/timeline.ts';
import type {
  VersionedGetOutput,
  VersionedKvInput,
  VersionedKvOutput,
  VersionedPut,
} from '../../exact/versioned-kv/operation.ts';
import type { OnlineOutcome, OnlinePart } from '../../model/online-part.ts';
import { Queue } from '../queue.ts';
import {
  explainBlockedStep,
  explainContradiction,
  explainImpossible,
  explainStale,
  explainPremature,
  type Step,
} from './reasons.ts';
import {
  type KvOperation,
  lastGap,
  type SummarySpans,
  valueOf,
  VersionRecord,
} from './version-record.ts';
import { isSameValue } from '../../model/same-value.ts';

/**
 * The checker skips its search for puts that it can discard while it stores no more than this many
 * operations.
 */
const PRUNE_MIN = 8;

/** An operation whose result proves that a version had been created by the time it returned. */
interface Proof {
  readonly version: number;
  readonly operation: KvOperation;
}

/**
 * The data needed to recompute when a version of the key was created. It is saved if several puts
 * with different values may have created that version. When a get later reveals the version's
 * value, the creation time is recomputed using only the puts with that value.
 */
interface Tentative {
  readonly gapsBefore: Intervals;
  readonly step: Step;
}

/**
 * Checks one key of the strict versioned key/value model online. It tracks the times at which the
 * current version can have been created (a {@link Frontier}), and moves to the next version as soon
 * as the current one is **closed**.
 *
 * Version v is closed when a completed operation proves that v + 1 existed, and all operations that
 * were in progress at its return have finished or been abandoned. Any later operation was called
 * after v + 1 existed, so a get of v or an OK put at v is immediately wrong, and any other put at v
 * is consistent. Everything about v is then known, so the frontier advances and v is discarded.
 *
 * This finds every violation. Once all operations have finished, the checker has reached the
 * highest version that is proven to exist, called `top`. Nothing can contradict `top` being the
 * last version: a get of a higher version, an OK put at `top` or above, or a put at `top` that was
 * rejected after `top` was created would each have proved a higher version.
 */
export class OnlineVersionedKv implements OnlinePart<VersionedKvInput, VersionedKvOutput> {
  outcome: OnlineOutcome<VersionedKvInput, VersionedKvOutput> = 'open';

  private readonly frontier = new Frontier();
  /** The operations recorded for each version that may still affect the verdict. */
  private readonly records = new Map<number, VersionRecord>();
  /** Total number of operations held in `records`. */
  private stored = 0;
  private pruneAt = PRUNE_MIN;
  /**
   * A queue of operations in call order, used to find the oldest one that is still in progress.
   * Operations are removed from the front once they have returned or been abandoned.
   */
  private readonly calls = new Queue<KvOperation>();
  /** The current time, which is the sequence number of the latest call or return. */
  private now = START;
  /**
   * A queue of operations whose results prove that the key reached some version, in return order.
   * Each one proves a higher version than the one before it.
   */
  private readonly proofs = new Queue<Proof>();
  private highestProven = 0;
  /** The operation whose result proved that the key reached the version that is being checked. */
  private passedBy: KvOperation | undefined;
  /**
   * Among the operations that observed an older version than the one being checked, the one that
   * was called last.
   */
  private keptBy: KvOperation | undefined;
  /** The latest time at which the version that is being checked can have been created. */
  private lastCreation = START;
  /**
   * A put that specified the version being checked, was called after that version was created, and
   * was still rejected. Such a put proves that the key reached the next version. If there are
   * several, this is the one that returned first.
   */
  private forced: KvOperation | undefined;
  /**
   * Set while it is unknown which value the version being checked has, because puts with different
   * values may have created it. It holds the data for rechecking the version once a get reveals the
   * value.
   */
  private tentative: Tentative | undefined;
  private readonly spans: SummarySpans = { writers: new Spans(), refusals: new Spans() };

  get held(): number {
    // Count the operations in the fields `passedBy` and `keptBy` too. They are stored only to
    // explain a violation, but they also use memory.
    const kept = (this.passedBy === undefined ? 0 : 1) + (this.keptBy === undefined ? 0 : 1);
    return this.calls.size + this.stored + kept + (this.tentative?.step.record.size ?? 0);
  }

  call(operation: KvOperation): void {
    this.now = operation.call;
    this.calls.push(operation);
  }

  settle(operation: KvOperation): void {
    const { input, output } = operation;
    this.now = operation.return ?? this.now;
    while (this.calls.first()?.open === false) this.calls.shift();
    if (this.now >= NEVER) {
      // Give up, because event numbers are stored as 32-bit integers.
      this.outcome = 'memory';
      return;
    }
    if (input.op === 'put') this.settlePut(operation, input);
    else if (output !== undefined) this.settleGet(operation, output as VersionedGetOutput);
    this.closeVersions();
    if (this.stored > this.pruneAt) this.prune();
  }

  private get top(): number {
    return this.frontier.version;
  }

  private settleGet(get: KvOperation, answer: VersionedGetOutput): void {
    const { value, version } = answer;
    if (claimOfGet(answer) === IMPOSSIBLE || !isVersion(version)) {
      this.outcome = explainImpossible(get);
    } else if (version < this.top) {
      this.outcome = explainStale(get, this.passedBy!);
    } else if (version === 0 || this.learnValue(version, value, get)) {
      this.note(version, (record) => {
        record.firstSeen ??= get;
        record.sawUntil(get);
      });
      this.prove(version, get);
    }
  }

  private settlePut(put: KvOperation, { version, value }: VersionedPut): void {
    const { top } = this;
    const past = version < top;
    // False if the put's version is not a non-negative integer. Such a put can never succeed, so it
    // is treated like a put at a version that is too high.
    const named = isVersion(version);
    switch (put.output?.err) {
      case 'OK':
        if (!named) this.outcome = explainImpossible(put);
        else if (past) this.outcome = explainStale(put, this.passedBy!);
        else this.settleWrite(put, version, value);
        return;
      case 'ErrNoKey':
        if (version === 0) this.outcome = explainImpossible(put);
        else if (top > 0) this.outcome = explainStale(put, this.passedBy!);
        else this.note(0, (record) => record.sawUntil(put));
        return;
      case 'ErrVersion':
        // ErrVersion proves that the key existed, so record that it had moved past version 0. If
        // the rejected put specified version 1, the key cannot have been at version 1 either, so
        // record that it had moved past that version too.
        for (const left of version === 1 ? [0, 1] : [0]) {
          if (left < top) continue;
          this.note(left, (record) => (record.left ??= put));
          this.prove(left + 1, put);
        }
        if (named && !past && version > 1) this.settleRefusal(put, version);
        return;
      case 'ErrMaybe':
      case undefined:
        if (past || !named) return;
        this.note(version, (record) => {
          if (record.written === undefined) record.unsure.push(put);
        });
        if (put.return !== undefined) this.settleRefusal(put, version);
        return;
      default:
        this.outcome = explainImpossible(put);
    }
  }

  private settleWrite(put: KvOperation, version: number, value: string): void {
    const first = this.records.get(version)?.written;
    if (first !== undefined) {
      this.outcome = explainContradiction(first, put);
    } else if (this.learnValue(version + 1, value, put)) {
      this.note(version, (record) => {
        record.written = put;
        record.unsure = [];
      });
      this.prove(version + 1, put);
    }
  }

  private settleRefusal(put: KvOperation, version: number): void {
    this.note(version, (record) => record.refused.push(put));
    // If the put was called after the version that it specified had been created, it can only have
    // been rejected because that version had been replaced. This proves that the next version
    // exists.
    if (version === this.top && put.call > this.lastCreation) this.prove(version + 1, put);
  }

  /**
   * Records that the operation `from` shows the key to hold `value` at `version`. Returns false if
   * that contradicts an earlier operation.
   */
  private learnValue(version: number, value: string, from: KvOperation): boolean {
    const record = this.records.get(version);
    if (record?.value !== undefined) {
      if (isSameValue(record.value, value)) return true;
      this.outcome = explainContradiction(record.valueFrom!, from);
      return false;
    }
    this.note(version, (fresh) => {
      fresh.value = value;
      fresh.valueFrom = from;
    });
    return version !== this.top || this.tentative === undefined || this.takeAgain(this.tentative);
  }

  /**
   * Applies `change` to the data stored for one version of the key, and updates the total number of
   * stored operations.
   */
  private note(version: number, change: (record: VersionRecord) => void): void {
    let record = this.records.get(version);
    if (record === undefined) {
      record = new VersionRecord();
      this.records.set(version, record);
    }
    const before = record.size;
    change(record);
    this.stored += record.size - before;
  }

  private prove(version: number, operation: KvOperation): void {
    if (version <= this.highestProven) return;
    this.highestProven = version;
    this.proofs.push({ version, operation });
  }

  private closeVersions(): void {
    while (this.outcome === 'open') {
      const proof = this.earliestProof();
      if (proof === undefined) return;
      const oldest = this.calls.first();
      if (oldest !== undefined && oldest.call < proof.return!) return;
      this.close(proof);
    }
  }

  /**
   * Returns the earliest-returning operation whose result proves that the key got past the version
   * that is being checked.
   */
  private earliestProof(): KvOperation | undefined {
    const { proofs, forced, top } = this;
    let first = proofs.first();
    while (first !== undefined && first.version <= top) {
      proofs.shift();
      first = proofs.first();
    }
    if (forced === undefined) return first?.operation;
    return first === undefined || forced.return! < first.operation.return!
      ? forced
      : first.operation;
  }

  private close(proof: KvOperation): void {
    const { frontier, records, top, passedBy } = this;
    const record = records.get(top) ?? new VersionRecord();
    const writers = record.writersOf(records.get(top + 1)?.value);
    const { lastSeen } = record;
    if (lastSeen !== undefined && lastSeen.call > (this.keptBy?.call ?? START)) {
      this.keptBy = lastSeen;
    }
    const step: Step = {
      version: top,
      record,
      earliest: frontier.gaps.lows[0]!,
      writers,
      proof,
      passedBy,
      keptBy: this.keptBy,
    };
    const first = writers[0];
    const ambiguous = writers.some((put) => !isSameValue(valueOf(put), valueOf(first!)));
    this.tentative = undefined;
    if (ambiguous) {
      const gapsBefore = new Intervals();
      gapsBefore.intersect(frontier.gaps, frontier.gaps);
      this.tentative = { gapsBefore, step };
    }
    if (!this.take(step)) return;
    if (records.delete(top)) this.stored -= record.size;
    this.passedBy = proof;
    this.highestProven = Math.max(this.highestProven, top + 1);
    if (!ambiguous && records.get(top + 1)?.value === undefined) {
      this.learnValue(top + 1, valueOf(first!), first!);
    }
  }

  /**
   * Advances the checker to the key's next version, and computes when that version can have been
   * created. Returns false if there is no valid time, which is a violation.
   */
  private take(step: Step): boolean {
    if (!this.frontier.advance(step.record.summarize(step.writers, this.spans))) {
      this.outcome = explainBlockedStep(step);
      return false;
    }
    return this.arrive(step);
  }

  /**
   * Recomputes when the key's current version can have been created, after a get has revealed the
   * version's value and so ruled out the puts with other values.
   */
  private takeAgain({ gapsBefore, step }: Tentative): boolean {
    const { frontier } = this;
    const { value, valueFrom } = this.records.get(this.top)!;
    this.tentative = undefined;
    frontier.gaps = gapsBefore;
    frontier.version = step.version;
    const writers = step.record.writersOf(value);
    return this.take({ ...step, writers, proof: writers.length === 0 ? valueFrom! : step.proof });
  }

  /**
   * Call this method after the checker has advanced to a new version of the key. It checks the gets
   * and puts that were recorded for that version in advance. Returns false if a get observed the
   * version before it can have been created.
   */
  private arrive(step: Step): boolean {
    const { gaps } = this.frontier;
    const record = this.records.get(this.top);
    const seenBy = record?.seenBy ?? NEVER;
    if (gaps.lows[0]! > seenBy) {
      this.outcome = explainPremature(record!.firstSeen!, step);
      return false;
    }
    let interval = gaps.count - 1;
    while (gaps.lows[interval]! > seenBy) interval--;
    this.lastCreation = Math.min(gaps.highs[interval]!, seenBy);
    this.forced = undefined;
    for (const put of record?.refused ?? []) {
      if (put.call <= this.lastCreation) continue;
      if (this.forced === undefined || put.return! < this.forced.return!) this.forced = put;
    }
    return true;
  }

  /**
   * Frees memory by discarding puts that specified a future version of the key and can no longer
   * affect the verdict. A rejected put is discarded if it was called before the next version can
   * have existed, because the rejection is then certainly legal. A put with an unknown effect is
   * discarded if it returned too early to have created a version.
   */
  private prune(): void {
    const { top } = this;
    const from = this.nextCreationFrom();
    for (const [version, record] of this.records) {
      if (version <= top) continue;
      const before = record.size;
      record.refused = record.refused.filter((put) => put.call > from);
      record.unsure = record.unsure.filter((put) => lastGap(put) >= from);
      this.stored += record.size - before;
      if (record.size === 0) this.records.delete(version);
    }
    this.pruneAt = Math.max(PRUNE_MIN, 2 * this.stored);
  }

  /** Returns the earliest time at which a version after the current one can have been created. */
  private nextCreationFrom(): number {
    const record = this.records.get(this.top);
    const kept = Math.max(this.frontier.gaps.lows[0]!, record?.lastSeen?.call ?? START);
    // Find the earliest possible call time of a put that creates the next version. That put may
    // have finished already, may be in progress, or may not have been called yet.
    let writer = this.calls.first()?.call ?? this.now;
    for (const put of record?.writersOf(undefined) ?? []) writer = Math.min(writer, put.call);
    return Math.max(kept, writer);
  }
}
