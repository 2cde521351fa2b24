import type { Plan } from '../../definitions/define/plan.ts';
import { FileError } from '../../common/file-error.ts';
import type { ExpectedFailure } from '../../definitions/files/regression-file.ts';
import type { JobReport } from '../job/job.ts';
import { searchNearby, type NearbySearch } from './internal/nearby-plans.ts';
import { compareWithSaved } from './saved-failure.ts';

type Outcome = Pick<JobReport, 'result' | 'limits' | 'nodeIds'>;

/** A regression whose own plan has ended as its scenario expects. */
export interface PassedRegression<R> extends Omit<NearbySearch<R>, 'limits' | 'expected'> {
  readonly file: string;
  /** Undefined if the file is a plain plan, whose neighbours are not tried. */
  readonly expected: ExpectedFailure | undefined;
  /** The run of the regression's own plan. */
  readonly passed: Outcome;
}

/** The result of {@link checkFixed}. */
export interface FixCheck<R> {
  /** The number of nearby plans in which the saved check ran. */
  readonly tried: number;
  /** The nearby run that failed, and a clause that says how it relates to the saved failure. */
  readonly failure?: { readonly run: R; readonly summary: string };
}

/**
 * Decides whether a regression that has passed is fixed, for the commands and the library alike.
 * It is fixed only if no nearby plan fails, whether with the saved failure or with another.
 * @throws FileError if the regression names a scenario or node that no longer exists
 */
export async function checkFixed<R extends Outcome>({
  file,
  expected,
  passed: { result, limits, nodeIds = [] },
  ...search
}: PassedRegression<R>): Promise<FixCheck<R>> {
  const problem = missingName(search.plan, result.scenario, nodeIds);
  if (problem !== undefined) throw new FileError(file, problem);
  if (expected === undefined || result.verdict !== 'pass') return { tried: 0 };
  const { tried, found } = await searchNearby({ ...search, expected, limits });
  if (found === undefined) return { tried };
  const summary =
    compareWithSaved(expected, found.result) !== 'different'
      ? 'the bug is not fixed: a variation of its plan fails'
      : 'a variation of its plan fails in another way';
  return { tried, failure: { run: found, summary } };
}

/**
 * Describes a name in a regression that no longer exists. Such a regression would pass without
 * testing anything. The simulator itself rejects unknown nodes in most faults.
 * @param nodes the names of all nodes at the end of the regression's run
 */
function missingName(plan: Plan, scenario: string, nodes: readonly string[]): string | undefined {
  if (plan.scenario !== scenario) {
    return `the scenario "${plan.scenario}" no longer exists; its file defines "${scenario}"`;
  }
  const named = [
    ...plan.overrides.flatMap(({ link }) => link.split('>')),
    ...plan.faults.flatMap((fault) => (fault.kind === 'partition' ? fault.groups.flat() : [])),
  ];
  const missing = named.find((id) => !nodes.includes(id));
  if (missing === undefined) return undefined;
  return `unknown node "${missing}"; use one of: ${nodes.join(', ')}`;
}
