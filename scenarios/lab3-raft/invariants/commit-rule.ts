import type { Problem } from '../../../sim/index.ts';
import type { Harmless, RaftInvariant } from './invariant.ts';
import type { ObservedServer } from './observed-server.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';
import type { Committed } from './committed.ts';

/**
 * Checks that an index committed by a leader is stored on a majority and belongs to the leader's
 * term: "If there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and
 * log[N].term == currentTerm: set commitIndex = N" (Figure 2, leaders; §5.3, §5.4.2).
 */
export function commitRule(size: number, committed: Committed): RaftInvariant<Problem | Harmless> {
  /** The latest incarnation of each server. */
  const all = new Map<string, ObservedServer>();
  return {
    name: RAFT_CHECKS.commitRule,
    look({ server, view, before }) {
      if (before === undefined) all.set(server.id, server);
      const { role, commitIndex, currentTerm, log } = view;
      const isAdvanced = before !== undefined && commitIndex > before.commitIndex;
      // Only check leaders. A follower just copies the leader's commit index.
      if (role !== 'leader' || !isAdvanced || before.role !== 'leader') return undefined;
      if (before.currentTerm !== currentTerm) return undefined;
      const term = log.term(commitIndex);
      const describeCommit = (): string =>
        `${server.id}, leader of term ${currentTerm}, commits index ${commitIndex}`;
      const hash = server.hash(commitIndex);
      if (term !== currentTerm) {
        // A leader may commit an entry from an earlier term if every server stores it (§5.4.2),
        // or if it has learned that an earlier leader has committed the entry.
        const has = (other: ObservedServer): boolean =>
          other.view.inspection?.isStale === true || holds(other, commitIndex, hash);
        const isEverywhere = all.size === size && [...all.values()].every(has);
        const problem = {
          kind: `${describeCommit()} of term ${term} by counting replicas`,
          subject: { node: server.id, index: commitIndex, field: 'commitIndex' },
          message:
            `${server.id}, the leader of term ${currentTerm}, committed index ${commitIndex} ` +
            `by counting replicas, although that entry is from the earlier term ${term}`,
        };
        const isSafe = isEverywhere || committed.term(commitIndex) < currentTerm;
        return isSafe ? { harmless: problem } : problem;
      }
      // Count a server whose log is unknown as possibly storing the entry. A server that is down
      // may have it on disk, and an out-of-date view of a server's state may not show it yet.
      const mayHold = (other: ObservedServer): boolean => {
        const isUnknown = !other.isUp() || other.view.inspection?.isStale === true;
        return isUnknown || holds(other, commitIndex, hash);
      };
      let holders = 0;
      for (const other of all.values()) if (mayHold(other)) holders++;
      if (2 * holders > size) return undefined;
      const holderIds = [...all.values()].filter(mayHold).map(({ id }) => id);
      return {
        kind: `${describeCommit()}, which only ${holderIds.join(', ')} have`,
        subject: { node: [server.id, ...holderIds], index: commitIndex, field: 'commitIndex' },
        message:
          `${server.id}, the leader of term ${currentTerm}, committed index ${commitIndex}, ` +
          `although the entry is stored only on ${holderIds.join(', ')}, which is not a majority`,
      };
    },
  };
}

function holds(server: ObservedServer, index: number, hash: number | undefined): boolean {
  return index <= server.view.log.snapshotIndex || server.hash(index) === hash;
}
