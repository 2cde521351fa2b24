import type { RaftInvariant } from './invariant.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/**
 * Checks that a follower never removes an entry that its leader has: "If an existing entry
 * conflicts with a new one, delete the existing entry and all that follow it" (Figure 2), and "If
 * existing log entry has same index and term as snapshot's last included entry, retain log entries
 * following it" (Figure 13). The leader may already have counted such an entry towards a majority.
 * @param isSnapshot true to check the installation of snapshots, and false to check other changes
 */
export function conflictsOnly(isSnapshot: boolean): RaftInvariant {
  return {
    name: isSnapshot ? RAFT_CHECKS.snapshotKeepsSuffix : RAFT_CHECKS.conflictsOnly,
    look({ server, view, before, removedHash }, servers) {
      if (removedHash === undefined) return undefined;
      if (isSnapshot !== view.log.snapshotIndex > before!.snapshotIndex) return undefined;
      const index = view.log.lastIndex + 1;
      const leader = [...servers.values()].find(
        (other) => other.view.role === 'leader' && other.view.currentTerm === view.currentTerm,
      );
      if (leader === undefined || leader === server || leader.hash(index) !== removedHash) {
        return undefined;
      }
      return {
        kind: 'a matching entry is removed',
        subject: { node: [server.id, leader.id], index, field: 'log' },
        message:
          `${server.id} removed its entries from index ${index} on, although ${leader.id}, the ` +
          `leader of term ${view.currentTerm}, has the same entry at that index`,
      };
    },
  };
}
