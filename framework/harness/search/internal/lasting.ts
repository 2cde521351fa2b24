import type { Random } from '../../../../sim/index.ts';
import { optionalKinds } from '../../../definitions/define/auto-faults.ts';
import { type Plan, lasting } from '../../../definitions/define/plan.ts';
import { nextFaultId, withFault, type ObservedPlan } from './add-faults.ts';
import { addConditions, type ConditionStage } from '../conditions.ts';
import { drawTimeoutMs, longestFaultMs, MAX_CLOCK_MS } from './durations.ts';
import { connectionsOf, exposedTargets } from '../exposure.ts';

/** The lengths of conditions, as multiples of the run without faults. Faults prolong a run. */
const LENGTHS = [1, 2, 4];

/** Returns the plan with up to `count` lasting conditions that the protocol tolerates. */
export function withConditions(observed: ObservedPlan, count: number, random: Random): Plan {
  const { seen, tolerance } = observed;
  const { maxMs, maxClockMs = maxMs } = tolerance.limits.autoFaults;
  const limitMs = longestFaultMs(tolerance, seen);
  const timeoutMs = Math.min(limitMs, drawTimeoutMs(seen, random));
  const runMs = Math.ceil(seen.endUs / 1000);
  const lengthMs = Math.min(limitMs, random.pick(LENGTHS) * (runMs + timeoutMs));
  // If the limit is shorter than the run, a condition must be able to reach the end of the run.
  const latestStartMs = Math.max(runMs >> 1, runMs - (limitMs >> 1));
  // A reset has an effect only at one instant, and matters most if data is in flight.
  const busyMs = (): number => Math.ceil(random.pick(seen.messages).atUs / 1000);
  let { plan } = observed;
  const stage: ConditionStage = {
    random,
    servers: tolerance.servers,
    clients: tolerance.clients,
    lengthMs,
    limitMs,
    timeoutMs,
    maxClockMs: Math.min(maxClockMs ?? limitMs, MAX_CLOCK_MS),
    types: [...new Set(seen.messages.map(({ type }) => type))],
    diskUsers: [...seen.diskUsers],
    programs: [...seen.programs],
    canLimp: plan.hardware !== 'ideal' && maxMs === undefined,
    targetsOf: (kind) => exposedTargets(observed, kind),
    connectionsOf: (node) => connectionsOf(observed, node),
    add(fault, ms) {
      const atMs =
        fault.kind === 'reset'
          ? busyMs()
          : random.chance(1, 2)
            ? 0
            : random.between(0, latestStartMs);
      const action = { ...fault, id: nextFaultId(plan), ...lasting(1000 * atMs, ms) };
      const longer = withFault({ ...observed, plan }, action);
      plan = longer ?? plan;
      return longer && action;
    },
  };
  // The other strategies already spend most runs on the kinds that are on by default.
  addConditions(stage, count, optionalKinds);
  return plan;
}
