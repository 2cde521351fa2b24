import type { ClientPlan, Json, Plan } from '../../../definitions/define/plan.ts';
import { AIMED } from '../../../definitions/define/tolerance.ts';
import { lowest, fewerNames } from './minimise.ts';
import type { Pass } from './passes.ts';
import { withClient, withFault, withIntent } from './edit-plan.ts';

/** Removes the rounding error from a sum of times in ms. */
export function wholeUs(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}

/**
 * Moves each fault to the earliest whole ms at which the plan still fails. Later passes can then
 * remove the operations that came before the fault's original time.
 */
export const earlierFaults: Pass = async (plan, { fails }) => {
  let earliest = plan;
  for (const [i, { atMs, untilMs }] of plan.faults.entries()) {
    const at = (start: number): Plan =>
      withFault(earliest, i, {
        atMs: start,
        ...(untilMs === undefined ? {} : { untilMs: wholeUs(start + untilMs - atMs) }),
      });
    const start = await lowest(Math.ceil(atMs), 0, (earlier) => fails(at(earlier)));
    if (start < atMs) earliest = at(start);
  }
  return earliest;
};

/** Removes the end of a search's crash points, so that they still fire if the timing changes. */
export const openCrashPoints: Pass = async (plan, { fails }) => {
  let open = plan;
  for (const [i, { untilMs, ...fault }] of plan.faults.entries()) {
    if (fault.kind !== 'crash-point' || !fault.id.startsWith(AIMED) || untilMs === undefined)
      continue;
    const candidate = { ...open, faults: open.faults.with(i, fault) };
    if (await fails(candidate)) open = candidate;
  }
  return open;
};

/** Number of env calls at the start of an incarnation that are tried as crash points. */
const EARLY_CALLS = 30;

/**
 * Moves crash points into the first request that a node serves. A crash there usually causes the
 * same failure, and the requests before the original crash point can then be removed.
 */
export const earlierCrashPoints: Pass = async (plan, { fails }) => {
  let earliest = plan;
  for (const [i, fault] of plan.faults.entries()) {
    if (fault.kind !== 'crash-point') continue;
    for (let call = 1; call < Math.min(fault.call ?? 0, EARLY_CALLS + 1); call++) {
      const candidate = withFault(earliest, i, { call });
      if (!(await fails(candidate))) continue;
      earliest = candidate;
      break;
    }
  }
  return earliest;
};

/** Shortens each fault as much as possible, in whole ms. */
export const shorterFaults: Pass = async (plan, { fails }) => {
  let shortest = plan;
  for (const [i, { atMs, untilMs }] of plan.faults.entries()) {
    if (untilMs === undefined) continue;
    const lasting = (ms: number): Plan => withFault(shortest, i, { untilMs: wholeUs(atMs + ms) });
    const ms = await lowest(Math.ceil(untilMs - atMs), 1, (less) => fails(lasting(less)));
    if (atMs + ms < untilMs) shortest = lasting(ms);
  }
  return shortest;
};

/** Removes the client settings that the failure does not need. */
export const plainSettings: Pass = async (plan, { fails }) => {
  let plainest = plan;
  for (const [i, { settings }] of plan.clients.entries()) {
    for (const name of Object.keys(settings)) {
      const { [name]: _, ...rest } = (plainest.clients[i] as ClientPlan).settings;
      const candidate = withClient(plainest, i, { settings: rest });
      if (await fails(candidate)) plainest = candidate;
    }
  }
  return plainest;
};

/** Minimises the numbers (times, amounts) and the lists of names in each client operation. */
export const smallerIntents: Pass = async (plan, { fails }) => {
  let smallest = plan;
  for (const [i, { intents }] of plan.clients.entries()) {
    for (const [at, intent] of intents.entries()) {
      for (const [name, value] of Object.entries(intent)) {
        const changed = (less: Json): Plan => withIntent(smallest, i, at, { [name]: less });
        if (typeof value === 'number') {
          const least = await lowest(Math.ceil(value), 0, (less) => fails(changed(less)));
          if (least < value) smallest = changed(least);
        } else if (Array.isArray(value)) {
          const fewer = await fewerNames(value, (less) => fails(changed(less as Json)));
          smallest = changed(fewer as Json);
        }
      }
    }
  }
  return smallest;
};
