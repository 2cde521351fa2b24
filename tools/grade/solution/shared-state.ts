import { identityOf } from '../../../framework/definitions/judge/result.ts';
import { listVariables, MAX_VARIABLES } from '../../../framework/common/module-variable.ts';
import { runOptionsOf, type GradeHost, type GradeJob, type LastRun } from './job.ts';
import type { CodeInfo } from '../../../framework/loader/user-code/code-info.ts';

/** State that a solution shares between nodes or runs, which no single test can detect. */
export interface SharedState {
  readonly text: string;
  /** True if the same seed gave a different run. */
  readonly isNondeterministic: boolean;
}

/**
 * Repeats the last run in a fresh worker, and again with module variables shared by all nodes. A
 * different result shows that the solution keeps state outside of its nodes.
 */
export async function findSharedState(
  host: GradeHost,
  job: GradeJob,
  { variables }: CodeInfo,
  last: LastRun | undefined,
  interrupted: AbortSignal,
): Promise<readonly SharedState[]> {
  if (last === undefined) return [];
  const { file, test, result } = last;
  const options = runOptionsOf(job, file, test);
  const runner = host.newRunner(interrupted);
  const names = listVariables(variables);
  const found: SharedState[] = [];
  try {
    const runs = await runner.open(test.scenario, options, 1);
    const from = { seed: result.seed };
    const again = await runs.run({ from, isTraced: false, seeksGlobals: true });
    if (again === undefined) return [];
    const { newGlobals = [] } = again;
    if (newGlobals.length > 0) {
      const which = newGlobals.slice(0, MAX_VARIABLES).map((name) => `globalThis.${name}`);
      const others = newGlobals.length > which.length ? ', ...' : '';
      found.push({
        isNondeterministic: false,
        text:
          `sets ${which.join(', ')}${others}: all nodes share it, across crashes and runs, ` +
          'which the machines of a real cluster cannot do.',
      });
    }
    if (identityOf(again.result) !== identityOf(result)) {
      const which = variables.length === 0 ? '' : ` The code modifies ${names}.`;
      found.push({
        isNondeterministic: true,
        text:
          `${test.name}, seed ${result.seed}, gives a different result in a fresh worker, ` +
          `so it depends on more than its seed.${which}`,
      });
    }
    if (variables.length === 0) return found;
    const shared = await runs.run({ from, isTraced: false, sharesModules: true });
    if (shared === undefined || identityOf(shared.result) === identityOf(again.result)) {
      return found;
    }
    found.push({
      isNondeterministic: false,
      text:
        `keeps state in variables of a module: ${names}. In Faultlab each node ` +
        'gets its own copy, but nodes that run in one process would share them.',
    });
    return found;
  } finally {
    await runner.close();
  }
}
