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

/** The checker looks for obsolete puts to discard only if it stores more operations than this. */
const PRUNE_MIN = 8;

/** An operation whose result proves that a version had been created by the time it returned. */
interface Proof {
  readonly version: number;
  readonly operation: KvOperation;
}

/**
 * The data needed to recompute when a version was created. It is saved if puts with different
 * values may have created that version. Once a get reveals the value, the computation is repeated
 * with only the puts that wrote that value.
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
   * The operations in call order. An operation is removed once it has returned or been abandoned,
   * and all earlier ones have been removed.
   */
  private readonly calls = new Queue<KvOperation>();
  /** The number of the latest event. */
  private now = START;
  /**
   * Operations that prove that a version existed, in return order. Each proves a higher version
   * than the one before.
   */
  private readonly proofs = new Queue<Proof>();
  private highestProven = 0;
  /** The operation whose result proved that the key reached its current version (`top`). */
  private passedBy: KvOperation | undefined;
  /** The latest-called operation that observed a version older than the current one (`top`). */
  private keptBy: KvOperation | undefined;
  /** The latest time at which the current version (`top`) can have been created. */
  private lastCreation = START;
  /**
   * A put that specified the current version (`top`) and was rejected after that version was
   * created, which proves that the next version existed. If there are several, this is the first to
   * return.
   */
  private forced: KvOperation | undefined;
  /** Set while puts with different values may have created the current version (`top`). */
  private tentative: Tentative | undefined;
  private readonly spans: SummarySpans = { writers: new Spans(), refusals: new Spans() };

  get held(): number {
    // `passedBy` and `keptBy` only serve to explain a violation, but they use memory too.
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
        // Record the versions that the key must have moved past. ErrVersion proves that the key
        // existed, so it was past version 0. If the put named version 1, the key was past 1 too.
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

  /** Records a version's value as revealed by an operation. Returns false on a contradiction. */
  private learnValue(version: number, value: string, from: KvOperation): boolean {
    const record = this.records.get(version);
    if (record?.value !== undefined) {
      if (record.value === value) return true;
      this.outcome = explainContradiction(record.valueFrom!, from);
      return false;
    }
    this.note(version, (fresh) => {
      fresh.value = value;
      fresh.valueFrom = from;
    });
    return version !== this.top || this.tentative === undefined || this.takeAgain(this.tentative);
  }

  /** Updates a version's record, and the count of stored operations. */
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

  /** Returns the earliest-returning operation that proves that the next version existed. */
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
    const ambiguous = writers.some((put) => valueOf(put) !== valueOf(first!));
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
   * Computes when the next version can have been created, and makes it the current version. Returns
   * false if that is impossible.
   */
  private take(step: Step): boolean {
    if (!this.frontier.advance(step.record.summarize(step.writers, this.spans))) {
      this.outcome = explainBlockedStep(step);
      return false;
    }
    return this.arrive(step);
  }

  /** Recomputes when the current version can have been created, now that its value is known. */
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
   * Checks the gets and puts that were recorded for a version before the checker reached it.
   * Returns false if a get observed that version before it can have been created.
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
   * Discards the puts at versions above the current one (`top`) that can no longer affect the
   * verdict. These are rejected puts that were called before the next version can have existed, and
   * puts with an unknown effect that returned too early to create a version.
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
    // The next version is created by a put that is already recorded, is in progress, or has not
    // been called yet.
    let writer = this.calls.first()?.call ?? this.now;
    for (const put of record?.writersOf(undefined) ?? []) writer = Math.min(writer, put.call);
    return Math.max(kept, writer);
  }
}
