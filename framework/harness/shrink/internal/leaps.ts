/**
 * Makes a run short with few events to spend. Delta debugging pays for a whole run whenever it
 * removes one item. This pass instead tries much smaller plans with new random choices, and ends
 * each trial early. Most of them pass, but they are cheap, and each failure makes the next ones
 * cheaper still.
 */
import { Streams, type Random } from '../../../../sim/index.ts';
import type { JsonObject, Plan } from '../../../definitions/define/plan.ts';
import { hasAimedFaults } from '../../../definitions/define/tolerance.ts';
import { skipping } from './edit-plan.ts';
import type { Pass } from './passes.ts';
import { withoutInterval } from './retime.ts';

/** A run with this many events is left to the passes that remove one item at a time. */
const SHORT_EVENTS = 400;

/** A trial ends after this share of the events of the shortest run, and at the latest here. */
const SHARE = 0.7;
const TRIAL_EVENTS_MAX = 2500;

/**
 * The share of the budget that remains for the other passes. A script decides when its own faults
 * start, so a leap cannot skip the time before them and rarely succeeds.
 */
const RESERVE = { planned: 0.4, scripted: 0.85 };

/** Nodes need about this long to start, and to choose a leader, in ms. */
const START_MS = 500;

/** @param lighterParams changes of parameters that may save events */
export function leaps(lighterParams: readonly JsonObject[]): Pass {
  return async (plan, trials) => {
    // Such faults are aimed at single steps, which other random choices would move.
    if (hasAimedFaults(plan) || plan.overrides.length > 0) return plan;
    const random = new Streams(plan.streamSeed).stream('leaps');
    let shortest = plan;
    const reserve = RESERVE[plan.faults.length > 0 ? 'planned' : 'scripted'];
    for (let n = 1; trials.budgetLeft > reserve && !trials.hasGivenUp; n++) {
      const { events, simMs = 0, injected } = trials.runOf(shortest);
      if (events <= SHORT_EVENTS || n > MAX_LEAPS) break;
      const smaller: Plan = {
        ...smallerPlan(shortest, simMs, random),
        params: Object.assign({}, shortest.params, ...someOf(lighterParams, random)) as JsonObject,
        streamSeed: `${plan.seed}/leap-${n}`,
      };
      const candidate = skipping(smaller, someOf(injected?.steps ?? [], random));
      const maxEvents = Math.min(TRIAL_EVENTS_MAX, Math.floor(SHARE * events));
      if (await trials.failsWithin(candidate, maxEvents)) shortest = candidate;
    }
    return shortest;
  };
}

/** Limits the trials that cost nothing, because their plans are invalid. */
const MAX_LEAPS = 300;

/**
 * Drops the faults after the failure, some of the clients, and a random part of the time before it.
 * @param failedMs the time of the failure
 */
function smallerPlan(plan: Plan, failedMs: number, random: Random): Plan {
  const cutMs = random.between(0, Math.floor(Math.max(0, failedMs - START_MS)));
  const faults = plan.faults.filter(
    ({ atMs, untilMs = Infinity }) =>
      atMs <= failedMs && (atMs < START_MS || untilMs > START_MS + cutMs),
  );
  const moved = faults.map((fault) =>
    fault.atMs < START_MS ? fault : { ...fault, atMs: Math.max(fault.atMs, START_MS + cutMs) },
  );
  const dropped = new Set(someOf(plan.clients.slice(1), random, 4));
  const clients = plan.clients.filter((client) => !dropped.has(client));
  return withoutInterval({ ...plan, faults: moved, clients }, START_MS, START_MS + cutMs);
}

/** Returns each item with a chance of one in `oneIn`. */
function someOf<T>(items: readonly T[], random: Random, oneIn: number = 2): T[] {
  return items.filter(() => random.chance(1, oneIn));
}
