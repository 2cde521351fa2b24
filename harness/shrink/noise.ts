import { profileByName, type MessageOverride } from '../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import { minimise } from './minimise.ts';
import type { Pass } from './passes.ts';
import type { Trials } from './trials.ts';

/**
 * Replaces the random network with a steady one plus explicit overrides for individual messages,
 * and then minimises the overrides. Keeps the random network if the failure does not survive the
 * switch.
 */
export const lessNoise: Pass = async (plan, trials) => {
  const quiet = await withoutStreams(plan, trials);
  const overrides = await minimise(quiet.overrides, (some) =>
    trials.fails({ ...quiet, overrides: some }),
  );
  // If the runs were used up, keep the profile, which is easier to read than a long override list.
  if (trials.hasGivenUp && quiet !== plan) return plan;
  return { ...quiet, overrides };
};

/** Returns a failing plan with the steady profile and the overrides it needs, or else `plan`. */
async function withoutStreams(plan: Plan, trials: Trials): Promise<Plan> {
  const { steady } = profileByName(plan.profile);
  if (plan.profile === steady) return plan;
  const calm: Plan = { ...plan, profile: steady };
  if (await trials.fails(calm)) return calm;
  const fates = await trials.fatesOf(plan);
  if (fates === undefined) return plan;
  // Try first with only the lost and duplicated messages, which are few and often enough.
  const isOdd = ({ fate }: MessageOverride): boolean => typeof fate === 'string' || 'and' in fate;
  for (const overrides of [fates.filter(isOdd), fates]) {
    const repeated: Plan = { ...calm, overrides };
    if (await trials.fails(repeated)) return repeated;
  }
  return plan;
}

/**
 * Removes all faults and network randomness at once, which works if the failure is a race between
 * clients. This runs first, while the plan still has many clients.
 */
export const onlyClients: Pass = async (plan, { fails }) => {
  const { steady } = profileByName(plan.profile);
  const calm: Plan = { ...plan, profile: steady, faults: [], overrides: [] };
  return (await fails(calm)) ? calm : plan;
};
