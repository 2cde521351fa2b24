/**
 * Shrinks races. Removing anything from a plan shifts the timing of everything after it, so a race
 * can disappear although the removed part played no role in it. Each smaller plan is then a new
 * random attempt. Delta debugging makes only a few attempts with large removals, and spends the
 * rest of its runs on single items. This pass keeps making large removals instead.
 */
import { type Random, Streams } from '../../../../sim/index.ts';
import type { Plan } from '../../../definitions/define/plan.ts';
import { intentPlaces, withOnlyIntents } from './edit-plan.ts';
import type { Pass } from './passes.ts';
import { countIntents } from '../plan-size.ts';

/**
 * `thinOut` stops at this many faults and operations. Such a plan is easy to read, and cheap to
 * minimise one item at a time.
 */
const FEW_FAULTS = 3;
const FEW_INTENTS = 20;

/**
 * `thinOut` gives up after this many consecutive smaller plans that do not reproduce the failure.
 */
const MAX_MISSES = 80;

/** Repeatedly removes a random third of the faults or of the operations. */
export const thinOut: Pass = async (plan, trials) => {
  const random = new Streams(plan.streamSeed).stream('shrink');
  let thinnest = plan;
  for (let misses = 0; misses < MAX_MISSES && !trials.hasGivenUp; misses++) {
    const hasManyFaults = thinnest.faults.length > FEW_FAULTS;
    const hasManyIntents = countIntents(thinnest) > FEW_INTENTS;
    if (!hasManyFaults && !hasManyIntents) break;
    const removesFaults = hasManyFaults && (!hasManyIntents || random.chance(1, 2));
    const candidate = (removesFaults ? withFewerFaults : withFewerIntents)(thinnest, random);
    if (!(await trials.fails(candidate))) continue;
    thinnest = candidate;
    misses = -1;
  }
  return thinnest;
};

function withFewerFaults(plan: Plan, random: Random): Plan {
  return { ...plan, faults: withoutThird(plan.faults, random) };
}

function withFewerIntents(plan: Plan, random: Random): Plan {
  return withOnlyIntents(plan, withoutThird(intentPlaces(plan), random), true);
}

/** Removes a random third of the items, and keeps the order of the others. */
function withoutThird<T>(items: readonly T[], random: Random): T[] {
  const removed = new Set(random.shuffle([...items.keys()]).slice(0, Math.ceil(items.length / 3)));
  return items.filter((_, i) => !removed.has(i));
}
