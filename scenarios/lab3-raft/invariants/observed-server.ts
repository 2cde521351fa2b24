import type { Command, LogView, RaftView } from '../../../raft/index.ts';
import type { ObservedMessage } from './observed-message.ts';
import { canonicalHash } from '../../../sim/network/canonical-json.ts';
import { LogTerms } from './log-terms.ts';

/** A copy of a server's state at its last inspection. */
export type ServerSnapshot = Readonly<
  Pick<RaftView, 'role' | 'currentTerm' | 'votedFor' | 'commitIndex' | 'lastApplied'> &
    Pick<LogView, 'snapshotIndex' | 'lastIndex' | 'truncations'>
>;

/** Provides the hash of the log up to a given index. */
interface KnownHashes {
  hash(index: number): number;
}

/** An observed change in a server's state. */
export interface Observation {
  readonly server: ObservedServer;
  readonly view: RaftView;
  /** The previous state. Undefined if the server has just started. */
  readonly before: ServerSnapshot | undefined;
  /** The first index whose entry may be new. Greater than `lastIndex` if no entry is new. */
  readonly newFrom: number;
  /**
   * If the log has become shorter, the hash that it had up to the first index that it now lacks.
   */
  readonly removedHash: number | undefined;
}

interface Start extends Pick<ObservedServer, 'id' | 'view' | 'isUp'> {
  /** Hash of the log up to its snapshot. */
  readonly hashOfSnapshot: number;
}

/**
 * Tracks one incarnation of a server, with a running hash for each log index. Two logs with the
 * same hash at an index are identical up to that index.
 */
export class ObservedServer {
  readonly logTerms: LogTerms = new LogTerms();
  readonly id: string;
  readonly view: RaftView;
  /**
   * Returns false once this incarnation has crashed. State changes in the simulator event during
   * which it crashed are not observed.
   */
  readonly isUp: () => boolean;
  /** The messages that the server has sent and received since its last inspection. */
  readonly spoken: ObservedMessage[] = [];
  private seen: ServerSnapshot | undefined = undefined;
  private readonly hashes = new Map<number, number>();

  constructor({ id, view, hashOfSnapshot, isUp }: Start) {
    this.id = id;
    this.view = view;
    this.isUp = isUp;
    this.hashes.set(view.log.snapshotIndex, hashOfSnapshot);
  }

  /** Returns the hash of the log up to `index`, or undefined if the log does not contain it. */
  hash(index: number): number | undefined {
    return index > this.view.log.lastIndex ? undefined : this.hashes.get(index);
  }

  /**
   * Inspects the server and returns the change, or undefined if nothing has changed.
   * @param committed supplies the hash for a snapshot that was received from another server
   */
  look(committed: KnownHashes): Observation | undefined {
    const { seen: before, view } = this;
    if (before !== undefined && isUnchanged(before, view)) return undefined;
    const { lastIndex } = view.log;
    const isShorter = before !== undefined && lastIndex < before.lastIndex;
    const removedHash = isShorter ? this.hashes.get(lastIndex + 1) : undefined;
    const newFrom = this.firstNew(before, committed);
    this.rehash(newFrom, committed);
    this.seen = takeDown(view);
    return { server: this, view, before, newFrom, removedHash };
  }

  /**
   * Returns the lowest index that may have been truncated since the last call of {@link look}, or
   * undefined if there was no truncation. It can be called after a crash, to detect a truncation
   * just before the crash.
   */
  cutFrom(): number | undefined {
    const { seen, view } = this;
    if (seen === undefined || seen.truncations === view.log.truncations) return undefined;
    return this.firstUnstable(seen);
  }

  private firstNew(before: ServerSnapshot | undefined, committed: KnownHashes): number {
    const { log } = this.view;
    const { snapshotIndex } = log;
    if (before === undefined) return snapshotIndex + 1;
    const isForeign =
      snapshotIndex > before.snapshotIndex &&
      this.hashes.get(snapshotIndex) !== committed.hash(snapshotIndex);
    if (isForeign) {
      // The snapshot came from another server, so treat all entries after it as new.
      this.hashes.set(snapshotIndex, committed.hash(snapshotIndex));
      return snapshotIndex + 1;
    }
    if (before.truncations === log.truncations) return before.lastIndex + 1;
    return this.firstUnstable(before);
  }

  /**
   * Returns the first index whose entry a truncation may have changed. If the last committed entry
   * is unchanged, that is the index after it. Otherwise it is the first index after the snapshot.
   */
  private firstUnstable(before: ServerSnapshot): number {
    const { log, commitIndex } = this.view;
    const stable = Math.min(before.commitIndex, commitIndex);
    return (this.isKept(stable) ? Math.max(stable, log.snapshotIndex) : log.snapshotIndex) + 1;
  }

  private isKept(index: number): boolean {
    const { log } = this.view;
    if (index <= log.snapshotIndex) return true;
    const hash = chained(this.hashes.get(index - 1) ?? 0, log.term(index) ?? 0, log.command(index));
    return index <= log.lastIndex && hash === this.hashes.get(index);
  }

  private rehash(from: number, committed: KnownHashes): void {
    const { hashes, view } = this;
    const { log } = view;
    let hash = hashes.get(from - 1) ?? committed.hash(from - 1);
    hashes.set(from - 1, hash);
    for (let index = from; index <= log.lastIndex; index++) {
      hash = chained(hash, log.term(index) ?? 0, log.command(index));
      hashes.set(index, hash);
    }
    // Drop the hashes of entries that a snapshot has replaced.
    const kept = this.seen?.snapshotIndex ?? log.snapshotIndex;
    for (let index = kept; index < log.snapshotIndex; index++) hashes.delete(index);
    // Drop the hashes of truncated entries. If a snapshot from the leader later ended at one of
    // these indices, a leftover hash could make it look like a snapshot of this log.
    const held = this.seen?.lastIndex ?? log.lastIndex;
    for (let index = log.lastIndex + 1; index <= held; index++) hashes.delete(index);
  }
}

/** Extends the log hash `before` with one more entry. */
function chained(before: number, term: number, command: Command): number {
  let hash = Math.imul(before ^ canonicalHash(command), 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 15) ^ term, 0x85ebca6b);
  return hash ^ (hash >>> 13);
}

export function isUnchanged(before: ServerSnapshot, view: RaftView): boolean {
  const { log } = view;
  return (
    before.role === view.role &&
    before.currentTerm === view.currentTerm &&
    before.votedFor === view.votedFor &&
    before.commitIndex === view.commitIndex &&
    before.lastApplied === view.lastApplied &&
    before.lastIndex === log.lastIndex &&
    before.truncations === log.truncations &&
    before.snapshotIndex === log.snapshotIndex
  );
}

export function takeDown(view: RaftView): ServerSnapshot {
  const { role, currentTerm, votedFor, commitIndex, lastApplied, log } = view;
  const { snapshotIndex, lastIndex, truncations } = log;
  return {
    role,
    currentTerm,
    votedFor,
    commitIndex,
    lastApplied,
    snapshotIndex,
    lastIndex,
    truncations,
  };
}
