import type { Problem } from '../../../sim/index.ts';
import type { RaftInvariant } from './invariant.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/** Checks that the term of a running server, which `getState` reveals, never decreases. */
export const monotoneTerm: RaftInvariant = {
  name: "a server's term never decreases",
  look({ server: { id }, view: { currentTerm }, before }) {
    if (before === undefined || currentTerm >= before.currentTerm) return undefined;
    const message = `the term of ${id} went back from ${before.currentTerm} to ${currentTerm}`;
    const term = [before.currentTerm, currentTerm];
    return { kind: message, subject: { node: id, term, field: 'currentTerm' }, message };
  },
};

/**
 * Checks that a server's commitIndex, lastApplied and snapshot index never decrease while it
 * is running, and that its vote does not change within a term (Figure 2).
 */
export function monotone(): RaftInvariant {
  return {
    name: RAFT_CHECKS.monotone,
    look({ server, view, before }) {
      const { id } = server;
      const { currentTerm, votedFor, commitIndex, lastApplied, log } = view;
      if (lastApplied > commitIndex)
        return {
          kind: `${id} has applied ${lastApplied} of ${commitIndex}`,
          subject: { node: id, lastApplied, commitIndex, field: ['lastApplied', 'commitIndex'] },
          message:
            `${id} has lastApplied ${lastApplied}, which is greater than its commitIndex ` +
            `${commitIndex}`,
        };
      if (before === undefined) return undefined;
      const down = (name: string, from: number, to: number, field = name): Problem => {
        const message = `the ${name} of ${id} went back from ${from} to ${to}`;
        return { kind: message, subject: { node: id, [name]: [from, to], field }, message };
      };
      if (commitIndex < before.commitIndex) {
        return down('commitIndex', before.commitIndex, commitIndex);
      }
      if (lastApplied < before.lastApplied) {
        return down('lastApplied', before.lastApplied, lastApplied);
      }
      if (log.snapshotIndex < before.snapshotIndex) {
        return down('snapshot', before.snapshotIndex, log.snapshotIndex, 'snapshotIndex');
      }
      const isSameTerm = currentTerm === before.currentTerm;
      if (isSameTerm && before.votedFor !== undefined && votedFor !== before.votedFor) {
        return {
          kind: `${id} changed its vote in term ${currentTerm}: s${before.votedFor}, s${votedFor}`,
          subject: { node: id, term: currentTerm, field: 'votedFor' },
          message:
            `${id} changed its vote in term ${currentTerm} from s${before.votedFor} ` +
            `to ${votedFor === undefined ? 'no vote' : `s${votedFor}`}`,
        };
      }
      return undefined;
    },
  };
}
