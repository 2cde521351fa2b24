/** The rules of the earlier versions of this Paxos, with which stored plans run. */
import { predates } from '../../framework/harness/define/upgrade.ts';
import type { Plan } from '../../framework/harness/index.ts';
import { compareProposalNumbers as compare } from './contract.ts';
import type { PaxosRules } from './paxos.ts';

/** Every timeout starts a higher round, and no round trip is measured. */
export const withoutRetransmission: Partial<PaxosRules> = {
  abandonsRound: () => true,
  prepareRequest: (n) => ({ n }),
  promises: (n, { promised }) => compare(n, promised) > 0,
};

/** Returns the rules with which a plan runs. */
export function plannedRules(plan: Plan, rules: PaxosRules): PaxosRules {
  return {
    ...rules,
    ...(plan.params['adaptsRetries'] === false && withoutRetransmission),
    ...(predates(plan, 'Paxos caps its learned delay') && { cappedMs: (learnedMs) => learnedMs }),
    ...(predates(plan, 'systems survive bursts') && { sharesDecision: false }),
  };
}
