import type { Committed } from './committed.ts';
import type { RaftInvariant } from './invariant.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/**
 * "If a server has applied a log entry at a given index to its state machine, no other server will
 * ever apply a different log entry for the same index" (§5.4.3). Checked when an entry is
 * committed, and again after a truncation, which might have removed committed entries.
 */
export function stateMachineSafety(committed: Committed): RaftInvariant {
  return {
    name: RAFT_CHECKS.stateMachineSafety,
    look({ server, view, before }) {
      const { commitIndex, log } = view;
      const isUncut = log.truncations === before?.truncations;
      if (isUncut && commitIndex === before.commitIndex) return undefined;
      return committed.disagreement(server, commitIndex);
    },
  };
}
