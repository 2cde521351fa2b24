import type { LogView } from '../contract.ts';
import type { LogEntry } from '../core/messages.ts';

/**
 * Returns the view of a log that is stored in an array, for the result of `Raft.view`.
 * @param entries `entries[i]` is the entry with index `snapshotIndex + i`. The first element is a
 *   placeholder that has the term of the snapshot's last entry, or term 0 without a snapshot.
 * @param snapshotIndex the last index that the snapshot covers. Default: 0
 */
export function logView(entries: readonly LogEntry[], snapshotIndex: number = 0): LogView {
  return {
    array: entries,
    snapshotIndex,
    snapshotTerm: entries[0]?.term ?? 0,
    lastIndex: snapshotIndex + entries.length - 1,
    truncations: 0,
    term: (index) => entries[index - snapshotIndex]?.term,
    command: (index) => entries[index - snapshotIndex]?.command,
  };
}
