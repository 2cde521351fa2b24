/**
 * The wording of a failed check in all reports. A check is named after what should be true, so its
 * name alone would read as if the run had succeeded. Reports therefore print the reason first, and
 * then label the check as failed.
 */
import type { RunResult } from '../definitions/judge/result.ts';
import { INTERNAL_ERROR } from '../definitions/define/check-class.ts';

/** The fields of a result that describe its failure. */
export type FailedCheck = Pick<RunResult, 'verdict' | 'check' | 'checkTitle' | 'rule' | 'reason'>;

/**
 * The values of a result's `check` field that name a failure that the simulator itself detected,
 * such as a hang. Any other value names a property that a scenario checks.
 */
const FAILURE_NAMES: ReadonlySet<string> = new Set([
  'uncaught error',
  'the scenario throws',
  INTERNAL_ERROR,
  'leak',
  'hang',
  'time stands still',
  'out of memory',
  'worker exited',
  'worker crashed',
]);

/** Returns the name of a failure that the simulator detected, such as `hang`, or undefined. */
export function failureName({ check = '' }: FailedCheck): string | undefined {
  // Saved regressions contain the check's name, so only the report uses the usual term.
  if (check === 'stray rejection') return 'unhandled rejection';
  return FAILURE_NAMES.has(check) ? check : undefined;
}

/**
 * Labels the check of a failure, as in `failed check: "a leader is elected within 5 s"`, followed
 * by the rule of a handout that the check enforces. Returns undefined if no check failed, which
 * includes the failures that have a {@link failureName}.
 */
export function checkLabel(failure: FailedCheck): string | undefined {
  const { verdict, check = '', checkTitle = check, rule } = failure;
  if (check === '' || failureName(failure) !== undefined) return undefined;
  const label = `${verdict === 'unknown' ? 'inconclusive' : 'failed'} check: "${checkTitle}"`;
  return rule === undefined ? label : `${label}, ${rule.title}`;
}

/** Identifies a failure in a few words, for a heading that has no room for the reason. */
export function failureTitle(failure: FailedCheck): string {
  return checkLabel(failure) ?? failureName(failure) ?? failure.verdict;
}

/** Describes a failure in one line: the first line of the reason, and then the failed check. */
export function failureLine(failure: FailedCheck): string {
  const [reason = ''] = failure.reason?.split('\n') ?? [];
  if (reason === '') return failureTitle(failure);
  const name = failureName(failure);
  if (name !== undefined) return `${name}: ${reason}`;
  const label = checkLabel(failure);
  return label === undefined ? reason : `${reason} (${label})`;
}
