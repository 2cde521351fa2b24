import type { MessageInvariant } from './invariant.ts';
import { termOf } from './observed-message.ts';

/**
 * "If RPC request or response contains term T > currentTerm: set currentTerm = T" (Figure 2, all
 * servers).
 */
export const termAdoption: MessageInvariant = {
  name: 'a server adopts any higher term that it receives',
  onMessage({ id, view }, message) {
    const term = termOf(message);
    if (message.isOwn || term === undefined || term <= view.currentTerm) return undefined;
    return {
      kind: `${id} has been told of term ${term}, and stays in term ${view.currentTerm}`,
      subject: { node: id, term },
      message: `${id} received a message with term ${term}, but stayed in term ${view.currentTerm}`,
    };
  },
};
