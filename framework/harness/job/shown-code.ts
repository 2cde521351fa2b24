/** Decides whether a report, an answer or a page shows the code of a run. */
import { isAsExpected, type FailureDetails } from '../../definitions/judge/result.ts';
import { NO_RECORDING } from '../../definitions/recording/recording.ts';
import type { FixtureInfo, JobReport } from './job.ts';

/** The checks of the body of a user's property, which can fail although the lab is correct. */
export const BODY_CHECKS = {
  passes: 'the test passes',
  returns: 'every call of the test returns',
  ends: 'the test ends',
} as const;

/**
 * A user's code is always shown. The reference implementation solves the labs, so it is shown only
 * on request, or if it has failed without a known bug. The same holds for a solution in
 * `examples/` that a known bug has edited.
 * @param isAsked true if the user has asked about the code or its state, as with `--event`
 */
export function showsCode(
  info: FixtureInfo,
  result: FailureDetails,
  isAsked: boolean = false,
): boolean {
  if (info.isEditedSolution === true) return isAsked;
  if (info.codeHash !== undefined && info.hasOnlyInvariants !== true) return true;
  const hasFailed =
    Object.values(BODY_CHECKS).every((check) => check !== result.check) &&
    !isAsExpected(result) &&
    ['violation', 'crash'].includes(result.verdict);
  return info.hasReferenceSource === true && (isAsked || (hasFailed && info.bug === undefined));
}

/** Matches the call that Node.js quotes in the message of a failed `assert.ok`, also in JSON. */
const QUOTED_CALL =
  /(?<=The expression evaluated to a falsy value):(\s|\\n)+.*(\n {2}(?! {2}at ).*)*/g;

const LEFT_OUT =
  'because of --no-source, this page leaves out the code, its values, and any list of waiting ' +
  'calls and tasks';

/** Removes the recorded code and the tasks from a run, and the code that its errors quote. */
export function withoutCode<R extends JobReport>(report: R): R {
  const { result, trace, history, picture } = report;
  // A node may catch an error, and send its message or show it in its state.
  const [strings, payloads] = [unquoted(trace.strings), unquoted(trace.payloads)];
  return {
    ...report,
    result: unquoted(result),
    trace: { ...trace, strings, payloads },
    history: unquoted(history),
    picture: unquoted(picture),
    recording: { ...NO_RECORDING, problems: [LEFT_OUT] },
    explanation: undefined,
    taskDump: undefined,
  };
}

/** Removes the quoted calls from each string in plain data. */
function unquoted<T>(value: T): T {
  if (typeof value === 'string') return value.replaceAll(QUOTED_CALL, '') as T;
  if (Array.isArray(value)) return value.map(unquoted) as T;
  if (Object.prototype.toString.call(value) !== '[object Object]') return value;
  const fields = Object.entries(value as Record<string, unknown>);
  return Object.fromEntries(fields.map(([name, item]) => [name, unquoted(item)])) as T;
}

/** The environment variable with which a test's report runs `--explain` without asking for code. */
export const UNASKED = 'FAULTLAB_UNASKED';
