/**
 * Removes faults that only shift time. Without such a fault, the remaining ones miss the steps at
 * which they were aimed, so a plain removal passes. They have to move with it.
 */
import type { FaultAction, MessageOverride } from '../../../../sim/index.ts';
import { delayMs } from '../../../definitions/define/combined-faults.ts';
import type { Plan } from '../../../definitions/define/plan.ts';
import { aimedEntries, hasAimedFaults } from '../../../definitions/define/tolerance.ts';
import { wholeUs } from './numbers.ts';
import type { Pass } from './passes.ts';

/** The number of other random streams with which each removal is tried. */
const OTHER_STREAMS = 6;

/** Removes each fault of a search for which a change of timing can stand in. */
export const retimed: Pass = async (plan, { fails }) => {
  if (!hasAimedFaults(plan)) return plan;
  let fewest = plan;
  for (let i = aimedEntries(plan).length - 1; i >= 0; i--) {
    for (const candidate of plansWithout(aimedEntries(fewest)[i]!, fewest)) {
      if (!(await fails(candidate))) continue;
      fewest = candidate;
      break;
    }
  }
  return fewest;
};

function* plansWithout(removed: FaultAction | MessageOverride, plan: Plan): Generator<Plan> {
  const faults = plan.faults.filter((one) => one !== removed);
  const overrides = plan.overrides.filter((one) => one !== removed);
  const rest = { ...plan, faults, overrides };
  const moved = 'link' in removed ? withoutRetry(rest, removed) : withoutWait(rest, removed);
  yield moved;
  // Other timeouts and latencies can produce the order of events that the fault has forced.
  for (let n = 1; n <= OTHER_STREAMS; n++) {
    yield { ...(n % 2 === 0 ? moved : rest), streamSeed: `${plan.seed}/retimed-${n}` };
  }
}

/** Moves a plan's entries to where they belong if a message is neither waited for nor repeated. */
function withoutRetry(plan: Plan, removed: MessageOverride): Plan {
  const isLater = ({ link, type, n }: MessageOverride): boolean =>
    link === removed.link && type === removed.type && n > removed.n;
  const overrides = plan.overrides.map((one) => (isLater(one) ? { ...one, n: one.n - 1 } : one));
  return withoutInterval({ ...plan, overrides }, 0, delayMs(removed));
}

/** Moves a plan's faults to where they belong if the nodes need not wait for a fault to end. */
function withoutWait(plan: Plan, { atMs, untilMs = atMs }: FaultAction): Plan {
  return withoutInterval(plan, atMs, untilMs);
}

/** Moves the faults that start after an interval, as if no time passed in it. */
export function withoutInterval(plan: Plan, fromMs: number, toMs: number): Plan {
  const earlier = (ms: number): number => wholeUs(ms - (toMs - fromMs));
  const faults = plan.faults.map((fault) => {
    const { atMs, untilMs } = fault;
    const end = untilMs !== undefined && { untilMs: earlier(untilMs) };
    return atMs < toMs ? fault : { ...fault, atMs: earlier(atMs), ...end };
  });
  return { ...plan, faults };
}
