import type { RaftInvariant } from './invariant.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/**
 * "A leader never overwrites or deletes entries in its log; it only appends new entries" (§5.3).
 */
export function leaderAppendOnly(): RaftInvariant {
  return {
    name: RAFT_CHECKS.leaderAppendOnly,
    look({ server, view, before }) {
      const { role, currentTerm, log } = view;
      if (role !== 'leader' || before?.role !== 'leader') return undefined;
      if (before.currentTerm !== currentTerm) return undefined;
      const isShorter = log.lastIndex < before.lastIndex;
      if (!isShorter && log.truncations === before.truncations) return undefined;
      return {
        kind: `${server.id}, leader of term ${currentTerm}, has removed entries from its log`,
        subject: { node: server.id, index: before.lastIndex, field: 'log' },
        message:
          `${server.id} removed entries from its log while it was the leader of ` +
          `term ${currentTerm}`,
      };
    },
  };
}
