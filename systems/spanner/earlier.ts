/** The rules of the earlier version of this Spanner, with which stored plans run. */
import { predates } from '../../framework/harness/define/upgrade.ts';
import type { Plan } from '../../framework/harness/index.ts';
import type { SpannerRules } from './rules.ts';

/** Every vote searches for the leader again, and a busy leader drops a request for a tick. */
const waitingForRetries: Partial<SpannerRules> = {
  voteRecipients: (replicas) => replicas,
  deferredTick: () => undefined,
};

/** Returns the rules with which a plan's replicas run. */
export function plannedRules(plan: Plan, rules: SpannerRules): SpannerRules {
  return predates(plan, 'Spanner waits for no retry') ? { ...rules, ...waitingForRetries } : rules;
}
