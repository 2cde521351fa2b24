/** The rules of the earlier versions of this chain, with which stored plans run. */
import { type PlannedRun, withEarlierRules } from '../../framework/harness/run/earlier-parts.ts';
import { type ChainRules, chainRules } from './chain.ts';

/** Returns the rules with which a plan runs. */
export function plannedRules(t: PlannedRun, rules: ChainRules): ChainRules {
  return withEarlierRules(t, rules, {
    change: 'systems survive bursts',
    part: 'retry of joins',
    reference: chainRules,
    earlier: { joinRetryMs: () => 25 },
  });
}
