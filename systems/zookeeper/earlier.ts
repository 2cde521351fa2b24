/** The rules of the earlier versions of this server, with which stored plans run. */
import { type PlannedRun, withEarlierRules } from '../../framework/harness/run/earlier-parts.ts';
import { type ServerRules, serverRules } from './server.ts';

/** Returns the rules with which a plan runs. */
export function plannedRules(t: PlannedRun, rules: ServerRules): ServerRules {
  return withEarlierRules(t, rules, {
    change: 'systems survive bursts',
    part: 'replacement of connections',
    reference: serverRules,
    earlier: { replaces: () => true },
  });
}
