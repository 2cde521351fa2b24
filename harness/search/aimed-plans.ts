import { Streams, type Random } from '../../sim/index.ts';
import {
  autoFaultKinds,
  checkAutoFaults,
  mayAffect,
  type AutoFaultKind,
  type AutoFaults,
  type PlannedNode,
} from '../define/auto-faults.ts';
import type { Plan } from '../define/plan.ts';
import type { Scenario } from '../define/scenario.ts';
import { isAsExpected } from '../judge/result.ts';
import type { Run, RunOptions } from '../run/run-plan.ts';
import { withAimedFault, withRandomNetwork, type ObservedPlan } from './aim-fault.ts';
import { Observer } from './observer.ts';

/** Runs a plan with the given recorders. */
export type RunObserved = (
  plan: Plan,
  recorders: Pick<RunOptions, 'trace' | 'recordCalls'>,
) => Promise<Run>;

/** One run of {@link aimedRuns}. */
export interface AimedRun extends ObservedPlan {
  readonly run: Run;
}

const MAX_FAULTS = 4;

/** The number of random networks that half of the sequences try before they aim a fault. */
const RANDOM_NETWORKS = 4;

/**
 * Runs a plan, aims a fault at that run, and repeats this with the resulting plan. A later fault
 * can therefore hit the recovery from an earlier one. Ends after the first run that fails. The
 * runs depend only on the plan, the settings and the code.
 * @throws PlanError if the settings are invalid
 */
export async function* aimedRuns(
  scenario: Scenario,
  first: Plan,
  settings: AutoFaults,
  runObserved: RunObserved,
): AsyncGenerator<AimedRun, void, void> {
  const random = new Streams(first.seed).stream('auto faults');
  const observe = async (plan: Plan): Promise<AimedRun> => {
    const seen = new Observer();
    const run = await runObserved(plan, { trace: seen, recordCalls: seen.recordCalls });
    const { nodes, healedMs } = run;
    return { plan, run, seen, nodes, healedMs, budget: scenario.budget?.(run.plan.params) };
  };
  const base = await observe(first);
  if (isAsExpected(base.run.result)) checkAutoFaults(settings, base.nodes);
  let last = base;
  yield last;
  for (let left = random.chance(1, 2) ? RANDOM_NETWORKS : 0; left > 0; left--) {
    if (!isAsExpected(last.run.result)) return;
    const plan = withRandomNetwork(base, settings, random);
    if (plan !== undefined) yield (last = await observe(plan));
  }
  const kinds = drawKinds(settings, base.nodes, random);
  const used = last.plan.faults.length - first.faults.length;
  for (let left = (settings.maxFaults ?? MAX_FAULTS) - used; left > 0; left--) {
    const plan = isAsExpected(last.run.result) && withAimedFault(last, settings, kinds, random);
    if (!plan) return;
    yield (last = await observe(plan));
  }
}

/**
 * Returns the kinds of fault for one sequence of runs. Half of the sequences use only two draws of
 * a kind, because a bug often needs the same kind several times (swarm testing).
 */
export function drawKinds(
  settings: AutoFaults,
  nodes: readonly PlannedNode[],
  random: Random,
): readonly AutoFaultKind[] {
  const kinds = autoFaultKinds.filter((kind) => nodes.some((n) => mayAffect(settings, kind, n)));
  // Crashes are drawn twice as often, because they have the most places to be aimed at.
  if (kinds.includes('crash')) kinds.push('crash');
  if (kinds.length === 0 || random.chance(1, 2)) return kinds;
  return [random.pick(kinds), random.pick(kinds)];
}
