import type { Command, LogView, RaftView } from '../../../raft/index.ts';
import { pack } from '../../../sim/index.ts';
import type { Spoken } from './spoken.ts';

/** The state of a server when it was last looked at. */
export type Seen = Readonly<
  Pick<RaftView, 'role' | 'currentTerm' | 'votedFor' | 'commitIndex' | 'lastApplied'> &
    Pick<LogView, 'snapshotIndex' | 'lastIndex' | 'truncations'>
>;

/** What is known of logs up to an index. */
interface KnownHashes {
  hash(index: number): number;
}

/** A server that has changed. */
export interface Look {
  readonly server: ObservedServer;
  readonly view: RaftView;
  /** Undefined when the server has just started. */
  readonly before: Seen | undefined;
  /** Entries from this index on may be new; above `lastIndex` if none are. */
  readonly newFrom: number;
}

interface Start extends Pick<ObservedServer, 'id' | 'view' | 'isUp'> {
  /** Hash of the log up to its snapshot. */
  readonly hashOfSnapshot: number;
}

/**
 * A server from its start to its crash, with a hash for each index of its log: two logs with the
 * same hash at an index are the same up to it.
 */
export class ObservedServer {
  readonly id: string;
  readonly view: RaftView;
  /** False once it has crashed. What happened in the event of the crash is not seen. */
  readonly isUp: () => boolean;
  /** What it has sent and received since it was last looked at. */
  readonly spoken: Spoken[] = [];
  private seen: Seen | undefined = undefined;
  private readonly hashes = new Map<number, number>();

  constructor({ id, view, hashOfSnapshot, isUp }: Start) {
    this.id = id;
    this.view = view;
    this.isUp = isUp;
    this.hashes.set(view.log.snapshotIndex, hashOfSnapshot);
  }

  /** The hash of the log up to an index; undefined if it is not there. */
  hash(index: number): number | undefined {
    return index > this.view.log.lastIndex ? undefined : this.hashes.get(index);
  }

  /**
   * Look at the server again; undefined if nothing has changed.
   * @param committed for a snapshot that came from elsewhere
   */
  look(committed: KnownHashes): Look | undefined {
    const { seen: before, view } = this;
    if (before !== undefined && isUnchanged(before, view)) return undefined;
    const newFrom = this.firstNew(before, committed);
    this.rehash(newFrom, committed);
    this.seen = takeDown(view);
    return { server: this, view, before, newFrom };
  }

  /**
   * The lowest index from which entries were removed since the last look; undefined = none were.
   * Also after a crash, since the event of the crash is not looked at.
   */
  cutFrom(): number | undefined {
    const { seen, view } = this;
    if (seen === undefined || seen.truncations === view.log.truncations) return undefined;
    return this.firstUnstable(seen);
  }

  private firstNew(before: Seen | undefined, committed: KnownHashes): number {
    const { log } = this.view;
    const { snapshotIndex } = log;
    if (before === undefined) return snapshotIndex + 1;
    const isForeign =
      snapshotIndex > before.snapshotIndex &&
      this.hashes.get(snapshotIndex) !== committed.hash(snapshotIndex);
    if (isForeign) {
      // The snapshot is not one of this log: what follows it is new.
      this.hashes.set(snapshotIndex, committed.hash(snapshotIndex));
      return snapshotIndex + 1;
    }
    if (before.truncations === log.truncations) return before.lastIndex + 1;
    return this.firstUnstable(before);
  }

  /** Committed entries are not looked at again if the last of them is still there. */
  private firstUnstable(before: Seen): number {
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
    // A snapshot has replaced these.
    const kept = this.seen?.snapshotIndex ?? log.snapshotIndex;
    for (let index = kept; index < log.snapshotIndex; index++) hashes.delete(index);
    // And these were removed: a snapshot up to there would pass for one of this log.
    const held = this.seen?.lastIndex ?? log.lastIndex;
    for (let index = log.lastIndex + 1; index <= held; index++) hashes.delete(index);
  }
}

/** The hash of a log, from the hash before its last entry, and that entry. */
function chained(before: number, term: number, command: Command): number {
  let hash = Math.imul(before ^ pack(command).hash, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 15) ^ term, 0x85ebca6b);
  return hash ^ (hash >>> 13);
}

export function isUnchanged(before: Seen, view: RaftView): boolean {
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

export function takeDown(view: RaftView): Seen {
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
