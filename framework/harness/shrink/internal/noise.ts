import type { FaultAction, MessageOverride } from '../../../../sim/index.ts';
import type { Plan } from '../../../definitions/define/plan.ts';
import { simplestProfile } from '../../../definitions/define/premises.ts';
import { AIMED, hasAimedFaults } from '../../../definitions/define/tolerance.ts';
import { withoutOptionalFaults } from './fairness.ts';
import { minimise } from './minimise.ts';
import type { Pass } from './passes.ts';
import type { Trials } from './trials.ts';

/** Minimising a list takes quadratic time, and a run that never finishes has very many messages. */
const MAX_OVERRIDES = 5000;

/**
 * Replaces the plan's random network with a steady one (no jitter or loss), plus overrides that
 * delay, drop or duplicate individual messages. Then removes as many overrides as possible. Keeps
 * the random network if the failure does not occur on the steady one.
 */
export const lessNoise: Pass = async (plan, trials) => {
  const quiet = await withoutStreams(plan, trials);
  const overrides = await minimise(
    quiet.overrides,
    (some) => trials.reproduces({ ...quiet, overrides: some }),
    () => trials.hasGivenUp,
  );
  // If shrinking reached its limit of runs, many overrides may remain. Keep the original network
  // profile, which is easier to read than a long list of overrides.
  if (trials.hasGivenUp && quiet !== plan) return plan;
  const fewer = { ...quiet, overrides };
  return trials.isTolerated(fewer) ? fewer : plan;
};

/** If a failure needs more late or lost messages than this, a blanket fault is easier to read. */
const MAX_NAMED_MESSAGES = 12;

/** Replaces a search's delays and losses of many messages with the few messages that matter. */
export const namedMessages: Pass = async (plan, trials) => {
  const faults = plan.faults.filter((fault) => !isBlanket(fault));
  if (faults.length === plan.faults.length) return plan;
  const affected =
    (await trials.fatesOf(plan))?.filter(({ untilHeal }) => untilHeal === true) ?? [];
  const others = plan.overrides.filter(({ untilHeal }) => untilHeal !== true);
  const naming = (some: readonly MessageOverride[]): Plan => ({
    ...plan,
    faults,
    overrides: [...others, ...some],
  });
  if (!(await trials.reproduces(naming(affected)))) return plan;
  const needed = await minimise(
    affected,
    (some) => trials.reproduces(naming(some)),
    () => trials.hasGivenUp,
  );
  const named = naming(needed);
  // Each named message counts as a fault, and a test skips a regression that exceeds its limits.
  return needed.length <= MAX_NAMED_MESSAGES && trials.isTolerated(named) ? named : plan;
};

function isBlanket({ id, kind }: FaultAction): boolean {
  return id.startsWith(AIMED) && ['delay', 'loss', 'priorities'].includes(kind);
}

/**
 * Returns a plan that still fails, but uses a network without randomness plus per-message
 * overrides. Returns `plan` itself if no such plan is found.
 */
async function withoutStreams(plan: Plan, trials: Trials): Promise<Plan> {
  const steady = simplestProfile(plan, trials.runOf(plan).limits?.premises);
  if (plan.profile === steady) return plan;
  const calm: Plan = { ...plan, profile: steady };
  if (await trials.fails(calm)) return calm;
  const fates = await trials.fatesOf(plan);
  if (fates === undefined) return plan;
  // First override only the lost and duplicated messages. There are few of them, and they often
  // suffice to reproduce the failure.
  const isOdd = ({ fate }: MessageOverride): boolean => typeof fate === 'string' || 'and' in fate;
  // The faults of a search are timed to the microsecond. Keeping them in place would take a long
  // list of ordinary latencies, which explains nothing.
  const candidates = hasAimedFaults(plan) ? [fates.filter(isOdd)] : [fates.filter(isOdd), fates];
  for (const overrides of candidates) {
    if (overrides.length > MAX_OVERRIDES) break;
    const repeated: Plan = { ...calm, overrides };
    if (await trials.reproduces(repeated)) return repeated;
  }
  return plan;
}

/**
 * Tries to remove the optional faults and the network's randomness. The plan still fails if the
 * failure is a race between clients. This pass runs first, while the plan still has many clients.
 */
export const onlyClients: Pass = async (plan, trials) => {
  const calm = withoutOptionalFaults(plan, trials.runOf(plan));
  return (await trials.fails(calm)) ? calm : plan;
};
