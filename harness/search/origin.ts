import type { Plan } from '../define/plan.ts';
import { isAsExpected } from '../judge/result.ts';
import { searchedKinds } from './exposure.ts';
import { observe, withoutStallCheck, type Runner, type SearchRun } from './runner.ts';
import { SingleFaults } from './single-faults.ts';

/** The result of running the first plan of a search without faults. */
interface OriginRuns {
  /** The runs that were needed in addition to that of the first plan itself. */
  readonly runs: readonly SearchRun[];
  /** Undefined if the run without faults has failed. */
  readonly singles?: SingleFaults;
  /** True if the run without faults is a failure of the code. */
  readonly hasFailed?: boolean;
  /** Explains why there are no single faults. */
  readonly warning?: string;
}

/** The first plan of a search. All rounds try their single faults in one run of this plan. */
export class Origin {
  readonly plan: Plan;
  private cached: OriginRuns | undefined;

  constructor(plan: Plan) {
    this.plan = plan;
  }

  /**
   * Runs the plan without faults the first time that it is called.
   * @param known a run that can be reused if it has this plan
   */
  async run(runner: Runner, known: SearchRun): Promise<OriginRuns> {
    return (this.cached ??= await runWithoutFaults(this.plan, runner, known));
  }
}

async function runWithoutFaults(plan: Plan, runner: Runner, known: SearchRun): Promise<OriginRuns> {
  const hasFaults = plan.faults.length + plan.overrides.length > 0;
  const bare = hasFaults ? { ...plan, faults: [], overrides: [] } : plan;
  let last = known.plan === bare ? known : await observe(bare, runner);
  const runs = hasFaults ? [last] : [];
  if (hasFaults && !isAsExpected(last.run.result)) {
    // A scenario may rely on its own faults, so this need not be a failure of the code.
    const { verdict } = last.run.result;
    const why = `the verdict without the scenario's own faults is "${verdict}"`;
    return { runs: [], warning: `no single faults were tried, because ${why}` };
  }
  const { on } = searchedKinds(last, runner.keepsDisk?.(plan) ?? false);
  if (isAsExpected(last.run.result) && on.includes('unsynced')) {
    last = await observe({ ...bare, disk: 'lossy', isDiskSearched: true }, runner, last.tolerance);
    runs.push(last);
  }
  if (!isAsExpected(last.run.result)) {
    const why = `the run of seed ${plan.seed} without faults has failed`;
    return { runs, hasFailed: true, warning: `no single faults were tried, because ${why}` };
  }
  return { runs, singles: new SingleFaults({ ...last, plan: withoutStallCheck(last) }) };
}
