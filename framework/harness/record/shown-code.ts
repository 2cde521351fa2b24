/** Decides whether a report, an answer or a page shows the code of a run. */
import { isAsExpected, type RunResult } from '../judge/result.ts';
import type { TargetInfo } from '../run/job.ts';

/** The check that fails if the body of a user's property throws, which may be the test's fault. */
export const TEST_BODY_CHECK = 'the test passes';

/**
 * A user's code is always shown. The reference implementation solves the labs, so it is shown only
 * on request, or if it has failed without a known bug.
 * @param isAsked true if the user has given `--field`, `--event` or `--explain`
 */
export function showsCode(info: TargetInfo, result: RunResult, isAsked: boolean = false): boolean {
  if (info.codeHash !== undefined) return true;
  const hasFailed =
    result.check !== TEST_BODY_CHECK &&
    !isAsExpected(result) &&
    ['violation', 'crash'].includes(result.verdict);
  return info.hasReferenceSource === true && (isAsked || (hasFailed && info.bug === undefined));
}

/** The environment variable with which a test's report runs `--explain` without asking for code. */
export const UNASKED = 'FAULTLAB_UNASKED';
