/** The rule of the earlier version of this Chardonnay, with which stored plans run. */
import type { ChardonnayRules } from './rules.ts';

/** A leader ignores an epoch that arrives late, so it gets no lease on a slow network. */
export function withoutLateEpochs(rules: ChardonnayRules): ChardonnayRules {
  return { ...rules, acceptsLateEpoch: () => false };
}
