/** The rules of the earlier versions of this chain, with which stored plans run. */
import { predates } from '../../framework/harness/define/upgrade.ts';
import type { Plan } from '../../framework/harness/index.ts';
import type { ChainRules } from './chain.ts';

/** Returns the rules with which a plan runs. */
export function plannedRules(plan: Plan, rules: ChainRules): ChainRules {
  return predates(plan, 'systems survive bursts') ? { ...rules, joinRetryMs: () => 25 } : rules;
}
