import { profileByName, type MessageOverride } from '../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import { minimise } from './minimise.ts';
import type { Pass } from './passes.ts';
import type { Trials } from './trials.ts';

/**
 * Replaces the plan's random network with a steady one (no jitter or loss), plus overrides that
 * delay, drop or duplicate individual messages. Then removes as many overrides as possible. Keeps
 * the random network if the failure does not occur on the steady one.
 */
export const lessNoise: Pass = async (plan, trials) => {
  const quiet = await withoutStreams(plan, trials);
  const overrides = await minimise(quiet.overrides, (some) =>
    trials.fails({ ...quiet, overrides: some }),
  );
  // If shrinking reached its limit of runs, many overrides may remain. Keep the original network
  // profile, which is easier to read than a long list of overrides.
  if (trials.hasGivenUp && quiet !== plan) return plan;
  return { ...quiet, overrides };
};

/**
 * Returns a plan that still fails, but uses a network without randomness plus per-message
 * overrides. Returns `plan` itself if no such plan is found.
 */
async function withoutStreams(plan: Plan, trials: Trials): Promise<Plan> {
  const { steady } = profileByName(plan.profile);
  if (plan.profile === steady) return plan;
  const calm: Plan = { ...plan, profile: steady };
  if (await trials.fails(calm)) return calm;
  const fates = await trials.fatesOf(plan);
  if (fates === undefined) return plan;
  // First override only the lost and duplicated messages. There are few of them, and they often
  // suffice to reproduce the failure.
  const isOdd = ({ fate }: MessageOverride): boolean => typeof fate === 'string' || 'and' in fate;
  for (const overrides of [fates.filter(isOdd), fates]) {
    const repeated: Plan = { ...calm, overrides };
    if (await trials.fails(repeated)) return repeated;
  }
  return plan;
}

/**
 * Tries to remove all faults and all network randomness at once. The plan still fails if the
 * failure is a race between clients. This pass runs first, while the plan still has many clients.
 */
export const onlyClients: Pass = async (plan, { fails }) => {
  const { steady } = profileByName(plan.profile);
  const calm: Plan = { ...plan, profile: steady, faults: [], overrides: [] };
  return (await fails(calm)) ? calm : plan;
};
