/** The rules of the earlier versions of this Paxos, with which stored plans run. */
import { predates } from '../../framework/harness/define/upgrade.ts';
import type { Plan } from '../../framework/harness/index.ts';
import {
  originOf,
  type PlannedRun,
  warnIfEdited,
  withEarlierRules,
} from '../../framework/harness/run/earlier-parts.ts';
import { compareProposalNumbers as compare } from './contract.ts';
import { type PaxosRules, paxosRules } from './paxos.ts';

/** Every timeout starts a higher round, and no round trip is measured. */
export const withoutRetransmission: Partial<PaxosRules> = {
  abandonsRound: () => true,
  prepareRequest: (n) => ({ n }),
  promises: (n, { promised }) => compare(n, promised) > 0,
};

/** Returns the rules with which a plan runs. */
export function plannedRules(t: PlannedRun & { readonly plan: Plan }, own: PaxosRules): PaxosRules {
  const rules = withEarlierRules(t, own, {
    change: 'Paxos caps its learned delay',
    part: 'limit of retry delays',
    reference: paxosRules,
    earlier: { cappedMs: (learnedMs) => learnedMs },
  });
  const sharing = predates(t.plan, 'systems survive bursts') && { sharesDecision: false };
  if (t.plan.params['adaptsRetries'] !== false) return { ...rules, ...sharing };
  warnIfEdited(
    t,
    'Paxos adapts its retries',
    'retransmission of proposals',
    originOf(own, paxosRules, withoutRetransmission),
  );
  return { ...rules, ...sharing, ...withoutRetransmission };
}
