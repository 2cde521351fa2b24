/** The rules of the earlier version of this Spanner, with which stored plans run. */
import { type PlannedRun, withEarlierRules } from '../../framework/harness/run/earlier-parts.ts';
import { type SpannerRules, spannerRules } from './rules.ts';

/** Every vote searches for the leader again, and a busy leader drops a request for a tick. */
const waitingForRetries: Partial<SpannerRules> = {
  voteRecipients: (replicas) => replicas,
  deferredTick: () => undefined,
};

/** Returns the rules with which a plan's replicas run. */
export function plannedRules(t: PlannedRun, rules: SpannerRules): SpannerRules {
  return withEarlierRules(t, rules, {
    change: 'Spanner waits for no retry',
    part: 'routing of votes and ticks',
    reference: spannerRules,
    earlier: waitingForRetries,
  });
}
