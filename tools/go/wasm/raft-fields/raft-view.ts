import type { LogView, RaftView } from '../../../../raft/index.ts';
import { decodeMessage } from '../decode-messages.ts';
import { withPaperNames } from './paper-names.ts';
import type { IndexField, RaftFields } from './raft-fields.ts';

/** Reads the fields of a Raft by their names, from a running program or from a trace. */
export interface FieldReader {
  /** Returns the value of a field. A boolean is 0 or 1. */
  value(name: string): number | string;
  length(list: string): number;
  entryTerm(list: string, position: number): number;
  entryCommand(list: string, position: number): unknown;
  isHeld(lock: string): boolean;
  /** Calls `listener` when a lock is acquired, if the field given to `watch` has changed. */
  onChange?(listener: () => void): void;
  watch?(name: string): void;
}

type Inspection = {
  -readonly [K in keyof NonNullable<RaftView['inspection']>]-?: NonNullable<
    RaftView['inspection']
  >[K];
};

/**
 * The state of a Raft written in Go, under the names of Figure 2. The state is read whenever the
 * program has run, and also within an event when the commit index has changed, because a snapshot
 * may discard entries in the same event that commits them. While one of Raft's locks is held the
 * state may be half updated, so the view keeps its previous values.
 */
export class GoRaftView implements RaftView {
  role: RaftView['role'] = 'follower';
  currentTerm = 0;
  votedFor: number | undefined = undefined;
  commitIndex = 0;
  lastApplied = 0;
  readonly log: GoLogView;
  readonly inspection: Inspection;
  private readonly reader: FieldReader;
  private readonly mapping: RaftFields;
  private readonly replied: { method: string; args: Record<string, unknown>; reply: unknown }[] =
    [];
  private check: (() => void) | undefined = undefined;
  private show: ((view: RaftView) => void) | undefined = undefined;

  /** @param isServiceObserved true if the service above Raft reports its snapshots to the checks */
  constructor(reader: FieldReader, mapping: RaftFields, isServiceObserved: boolean) {
    this.reader = reader;
    this.mapping = mapping;
    this.inspection = {
      ...{ isStale: false, isLogUncertain: false, isServiceObserved, promises: [] },
      actual: { commitIndex: 0 },
      decode: (type, message) => withPaperNames(type, decodeMessage(message as string)),
      onUncheckedState: (show) => void (this.show = show),
    };
    this.log = new GoLogView(reader, mapping);
    this.refresh();
  }

  readonly beforeCuts = (check: () => void): void => {
    this.check = check;
    this.reader.watch?.(this.mapping.commitIndex.name);
    // Read Raft's state at a lock only if a mutex protects it. If Raft has no mutex, the lock that
    // was just acquired is unrelated, and Raft may be in the middle of an update.
    if (this.mapping.locks.length > 0) this.reader.onChange?.(() => this.refresh());
  };

  /** Takes the outline of an RPC to which the server has just replied. */
  promised(method: string, outline: string): void {
    const [request, response] = JSON.parse(outline) as unknown[];
    const args = withPaperNames(method, request) as Record<string, unknown>;
    if (typeof args['entries'] === 'number')
      args['entries'] = Array<undefined>(args['entries']).fill(undefined);
    this.replied.push({ method, args, reply: withPaperNames(`${method}.reply`, response) });
  }

  /** Turns off the checks on the log for the rest of the run. */
  distrustLog(): void {
    this.inspection.isLogUncertain = true;
  }

  /** Reads the state again, unless one of Raft's locks is held. */
  refresh(): void {
    this.inspection.isStale = this.mapping.locks.some((lock) => this.reader.isHeld(lock));
    if (this.inspection.isStale) return;
    this.readTermAndRole();
    if (this.readLog()) this.show?.(this);
    if (this.check !== undefined) this.reader.watch?.(this.mapping.commitIndex.name);
    // The state may have moved on since the reply, and a pre-vote promises nothing.
    for (let one = this.replied.shift(); one !== undefined; one = this.replied.shift()) {
      const { term, candidateId } = one.args;
      const isVoted = one.method !== 'RequestVote' || candidateId === this.votedFor;
      if (term === this.currentTerm && isVoted) this.inspection.promises.push(one);
    }
    this.check?.();
  }

  /** Publishes the current state, even if it is half updated. The view itself does not change. */
  showUnchecked(): void {
    if (this.show === undefined) return;
    const current = new GoRaftView(this.reader, { ...this.mapping, locks: [] }, false);
    if (this.inspection.isLogUncertain) current.distrustLog();
    this.show(current);
  }

  private readTermAndRole(): void {
    const { mapping } = this;
    const term = this.int(mapping.term);
    const vote = mapping.votedFor === undefined ? -1 : this.int(mapping.votedFor);
    // Record only the first vote of each term, because some solutions later overwrite `votedFor`
    // with the leader's id.
    if (term !== this.currentTerm || this.votedFor === undefined) {
      this.votedFor = vote < 0 ? undefined : vote;
    }
    this.currentTerm = term;
    const { name, leader, follower } = mapping.role;
    const role = this.reader.value(name);
    this.role = role === leader ? 'leader' : role === follower ? 'follower' : 'candidate';
  }

  /** Returns true if a field has changed in a way that the invariants do not see. */
  private readLog(): boolean {
    const { mapping, log } = this;
    const before = this.inspection.actual;
    const { commitIndex: checkedCommit, lastApplied: checkedApplied } = this;
    log.refresh();
    // Never let the commit index or the applied index fall below the snapshot's index or below
    // their previous values. A solution's fields may do so without harm, for example when a new
    // leader's commit index lags behind. If Raft then applies an entry twice, the service notices.
    const committed = this.index(mapping.commitIndex);
    this.commitIndex = Math.max(this.commitIndex, committed, log.snapshotIndex);
    const lastApplied = mapping.lastApplied && this.index(mapping.lastApplied);
    this.lastApplied = Math.min(
      Math.max(this.lastApplied, lastApplied ?? Infinity, log.snapshotIndex),
      this.commitIndex,
    );
    const isChanged = committed !== before.commitIndex || lastApplied !== before.lastApplied;
    if (isChanged) {
      this.inspection.actual = {
        commitIndex: committed,
        ...(lastApplied !== undefined && { lastApplied }),
      };
    }
    return isChanged && this.commitIndex === checkedCommit && this.lastApplied === checkedApplied;
  }

  private index({ name, offset, isRelative }: IndexField): number {
    return this.int(name) + offset + (isRelative ? this.log.firstIndex : 0);
  }

  private int(name: string): number {
    return this.reader.value(name) as number;
  }
}

class GoLogView implements LogView {
  snapshotIndex = 0;
  snapshotTerm = 0;
  isSnapshotTermUnknown = false;
  lastIndex = 0;
  truncations = 0;
  /** The index of the slice's first element, which may be a placeholder. */
  firstIndex = 0;
  private lastTerm: number | undefined = undefined;
  private readonly reader: FieldReader;
  private readonly mapping: RaftFields;

  constructor(reader: FieldReader, mapping: RaftFields) {
    this.reader = reader;
    this.mapping = mapping;
  }

  refresh(): void {
    const before = this.lastIndex;
    const placeholders = this.readSnapshot();
    const { snapshotIndex } = this;
    this.firstIndex = snapshotIndex + 1 - placeholders;
    const { log, logEnd } = this.mapping;
    const used = logEnd === undefined ? Infinity : Number(this.reader.value(logEnd)) + 1;
    const length = Math.min(used, this.reader.length(log));
    this.lastIndex = snapshotIndex + Math.max(0, length - placeholders);
    const isReplaced = before > snapshotIndex && this.term(before) !== this.lastTerm;
    if (this.lastIndex < before || isReplaced) this.truncations++;
    this.lastTerm = this.term(this.lastIndex);
  }

  term(index: number): number | undefined {
    if (index === this.snapshotIndex) {
      return this.isSnapshotTermUnknown ? undefined : this.snapshotTerm;
    }
    if (!this.contains(index)) return undefined;
    return this.reader.entryTerm(this.mapping.log, index - this.firstIndex);
  }

  command(index: number): unknown {
    if (!this.contains(index)) return undefined;
    return this.reader.entryCommand(this.mapping.log, index - this.firstIndex);
  }

  /** Reads the snapshot's last index and term. Returns the number of placeholders in the log. */
  private readSnapshot(): number {
    const { snapshot, placeholders } = this.mapping;
    if (snapshot === undefined) return placeholders;
    const value = this.reader.value(snapshot.index) as number;
    this.snapshotIndex = value === snapshot.initial ? 0 : Math.max(0, value + snapshot.offset);
    if (this.snapshotIndex === 0) {
      // A snapshot at index 0 contains no entry, but it may have removed the placeholder.
      const hasSnapshot = value !== snapshot.initial && value + snapshot.offset === 0;
      return hasSnapshot ? snapshot.placeholders : placeholders;
    }
    // Some solutions store the snapshot's term in several fields. If they disagree, treat the term
    // as unknown, because there is no way to tell which field the solution uses.
    const terms = snapshot.terms.map((name) => this.reader.value(name) as number);
    this.snapshotTerm = terms[0] ?? 0;
    this.isSnapshotTermUnknown = terms.length === 0 || terms.some((term) => term !== terms[0]);
    return snapshot.placeholders;
  }

  private contains(index: number): boolean {
    return index > this.snapshotIndex && index <= this.lastIndex;
  }
}
