/** The rules of the earlier versions of this server, with which stored plans run. */
import { predates } from '../../framework/harness/define/upgrade.ts';
import type { Plan } from '../../framework/harness/index.ts';
import type { ServerRules } from './server.ts';

/** Returns the rules with which a plan runs. */
export function plannedRules(plan: Plan, rules: ServerRules): ServerRules {
  return predates(plan, 'systems survive bursts') ? { ...rules, replaces: () => true } : rules;
}
