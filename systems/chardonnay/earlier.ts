/** The rule of the earlier version of this Chardonnay, with which stored plans run. */
import type { Tester } from '../../framework/harness/define/tester.ts';
import { warnIfEdited } from '../../framework/harness/run/earlier-parts.ts';
import { type ChardonnayRules, chardonnayRules } from './rules.ts';

/** A leader ignores an epoch that arrives late, so it gets no lease on a slow network. */
export function withoutLateEpochs(rules: ChardonnayRules): ChardonnayRules {
  return { ...rules, acceptsLateEpoch: () => false };
}

/** Warns if a stored plan replaces the user's version of that rule. */
export function warnOfEditedRule(t: Tester<unknown, unknown>, rules: ChardonnayRules): void {
  if (t.plan.params['usesLateEpochs'] !== false) return;
  const origin = rules.acceptsLateEpoch === chardonnayRules.acceptsLateEpoch ? 'reference' : 'user';
  warnIfEdited(t, 'Chardonnay uses late epochs', 'handling of late epochs', origin);
}
