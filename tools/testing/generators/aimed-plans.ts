import * as fc from 'fast-check';
import { Streams } from '../../../sim/index.ts';
import type { AutoFaults } from '../../../framework/definitions/define/auto-faults.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import {
  isDiskChosen,
  startOfSearch,
  makePlan,
  type PlanOverrides,
} from '../../../framework/harness/run/make-plan.ts';
import { drawKinds, withAimedFault } from '../../../framework/harness/search/aim-fault.ts';
import type { SearchRun } from '../../../framework/harness/search/runner.ts';
import { searchRuns } from '../../../framework/harness/search/search.ts';
import { keepingFailure } from './failure-keeping.ts';
import { isAbandoned } from '../run/node-repeat.ts';
import { withProjectCode, type CodeUnderTest } from '../code/node-code-under-test.ts';
import { runInTest } from '../run/node-run-plan.ts';
import { simplifying } from './plans.ts';
import { checkCall } from '../run/node-check-call.ts';

/** Options of {@link aimedPlans}. Pass the same code under test as to `runScenario`. */
export interface AimedPlansOptions extends CodeUnderTest, PlanOverrides {
  /** Limits the faults. Each key replaces the same key of the scenario's `autoFaults`. */
  readonly autoFaults?: AutoFaults | undefined;
}

/** The number of seeds whose runs the arbitrary learns from. */
const SEEDS = 12;

/**
 * Runs a scenario about 400 times to learn its nodes, messages and timers. Returns an
 * arbitrary of plans that add an aimed fault to one of those runs. They shrink like `plans`.
 * @throws PlanError if `autoFaults` is invalid
 */
export async function aimedPlans(
  scenario: Scenario,
  given: AimedPlansOptions = {},
): Promise<fc.Arbitrary<Plan>> {
  checkCall('aimedPlans', [scenario], given);
  const options = await withProjectCode(scenario, given);
  const learned: SearchRun[] = [];
  for (let seed = 1; seed <= SEEDS && !learned.some(({ run }) => isAbandoned(run.result)); seed++) {
    const first = makePlan(scenario, `aimed-${seed}`, options);
    const runs = searchRuns(startOfSearch(scenario, first, options), {
      run: (plan, how) => runInTest(scenario, plan, options, how),
      keepsDisk: (plan) => isDiskChosen(scenario, plan, options),
    });
    for await (const one of runs) {
      // A run that has passed is only useful if another fault can be aimed at it.
      const hasTargets = one.plan === first || one.seen.stepKinds.size > 0;
      if (hasTargets || !isAsExpected(one.run.result)) learned.push(one);
    }
  }
  const numbers = fc.noShrink(fc.noBias(fc.nat()));
  return keepingFailure(
    numbers.chain((n) => {
      const random = new Streams(String(n)).stream('aim');
      const base = random.pick(learned);
      const kinds = drawKinds(base, random);
      const aimed = isAsExpected(base.run.result) ? withAimedFault(base, kinds, random) : undefined;
      return simplifying(scenario, (aimed ?? base).plan, {});
    }),
  );
}
