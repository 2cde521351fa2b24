import type { Changes } from '../core/effects.ts';
import type { LogEntry } from '../core/messages.ts';
import { type Durable, NOTHING } from '../core/state.ts';
import { DamagedState, type StateRecord } from './record.ts';
import { decodeEntry, encodeEntry } from './stored-entry.ts';

/** Stores the state of a Raft server across crashes. */
export interface Storage {
  /**
   * Returns the state that earlier incarnations persisted.
   * @throws DamagedState if the state is corrupt
   */
  recover(): Durable;
  /**
   * Makes changes durable in call order, then calls `done`, either immediately or in a later event.
   * The cost is proportional to the size of the changes.
   * @param whole returns the full state after the changes. If the changes include a new snapshot,
   *   the full state is written in place of the changes
   */
  persist(changes: Changes, whole: () => Durable, done: () => void): void;
}

export function recordOf({ vote, log }: Changes): StateRecord {
  // JSON.stringify omits the fields that are undefined.
  return {
    v: vote === undefined ? undefined : [vote.currentTerm, vote.votedFor ?? null],
    l: log === undefined ? undefined : [log.from, log.entries.map(encodeEntry)],
  };
}

export function wholeRecord(durable: Durable): StateRecord {
  const { currentTerm, votedFor, snapshotIndex, snapshotTerm, entries } = durable;
  return {
    v: [currentTerm, votedFor ?? null],
    s: [snapshotIndex, snapshotTerm],
    l: [snapshotIndex + 1, entries.map(encodeEntry)],
  };
}

/**
 * Rebuilds the state from its records. Throws DamagedState, naming `file`, if they are
 * inconsistent.
 */
export function replayRecords(
  file: string,
  records: readonly StateRecord[],
  snapshot: string | undefined,
): Durable {
  let { currentTerm, votedFor, snapshotIndex, snapshotTerm } = NOTHING;
  const entries: LogEntry[] = [];
  for (const { v, s, l } of records) {
    if (v !== undefined) [currentTerm, votedFor] = [v[0], v[1] ?? undefined];
    if (s !== undefined) [snapshotIndex, snapshotTerm] = s;
    if (l === undefined) continue;
    const place = l[0] - snapshotIndex - 1;
    if (place < 0 || place > entries.length) {
      throw new DamagedState(file, `there is a gap in the log before index ${l[0]}`);
    }
    entries.length = place;
    for (const entry of l[1]) entries.push(decodeEntry(entry));
  }
  if (snapshotIndex > 0 && snapshot === undefined) {
    throw new DamagedState(file, `the snapshot up to index ${snapshotIndex} is missing`);
  }
  return { currentTerm, votedFor, snapshotIndex, snapshotTerm, entries, snapshot: snapshot ?? '' };
}
