import type { RaftInvariant } from './invariant.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/** "At most one leader can be elected in a given term" (§5.2). */
export function electionSafety(): RaftInvariant {
  const leaders = new Map<number, string>();
  return {
    name: RAFT_CHECKS.electionSafety,
    look({ server, view }) {
      if (view.role !== 'leader') return undefined;
      const { currentTerm } = view;
      const leader = leaders.get(currentTerm) ?? server.id;
      leaders.set(currentTerm, leader);
      if (leader === server.id) return undefined;
      const message = `two leaders in term ${currentTerm}: ${leader} and ${server.id}`;
      return {
        kind: message,
        subject: { node: [leader, server.id], term: currentTerm, field: ['role', 'currentTerm'] },
        message,
      };
    },
  };
}
