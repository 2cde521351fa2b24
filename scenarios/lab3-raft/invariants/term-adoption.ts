import type { MessageInvariant } from './invariant.ts';
import { isOfElection, promisedTerm, termOf } from './observed-message.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/**
 * "If RPC request or response contains term T > currentTerm: set currentTerm = T" (Figure 2, all
 * servers).
 */
export const termAdoption: MessageInvariant = {
  name: RAFT_CHECKS.termAdoption,
  onMessage({ id, view }, message) {
    const term = termOf(message);
    if (message.isOwn || term === undefined || term <= view.currentTerm) return undefined;
    // The term of a pre-vote is only a proposal, which a reply that grants it may repeat.
    const isRequest = message.reply === undefined;
    const isProposal = isRequest
      ? promisedTerm(message) === undefined && !isOfElection(message)
      : term === termOf({ ...message, reply: undefined });
    if (isProposal) return undefined;
    return {
      kind: `${id} has been told of term ${term}, and stays in term ${view.currentTerm}`,
      subject: { node: id, term },
      message: `${id} received a message with term ${term}, but stayed in term ${view.currentTerm}`,
    };
  },
};
