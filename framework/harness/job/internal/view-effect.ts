/** Detects a `view()` that changes its node. Only a traced run calls it after each step. */
import { isAsExpected, type RunResult } from '../../../definitions/judge/result.ts';
import { UserCodeError } from '../../../common/user-code-error.ts';

const REMEDY = 'Make view() only read the state';

/**
 * Repeats a failed run whose trace has read a view.
 * @param untraced repeats the run without a trace
 * @param withoutViews repeats the run with a trace that reads no view
 * @returns `traced`, unless the views have changed the run and it fails without them too
 * @throws UserCodeError if the run fails only because the views were read
 */
export async function undoViewEffect<R extends { readonly result: RunResult }>(
  traced: R,
  untraced: () => Promise<{ readonly result: RunResult }>,
  withoutViews: () => Promise<R>,
): Promise<R> {
  const { digest } = (await untraced()).result;
  if (digest === traced.result.digest) return traced;
  const report = await withoutViews();
  const { result } = report;
  // The run may also differ for another reason, such as state that survives a run.
  if (result.digest !== digest) return traced;
  if (isAsExpected(result)) {
    throw new UserCodeError(
      `view() changes the run, which fails only with a trace, because that calls view(). ${REMEDY}`,
    );
  }
  const warning = `view() changes the run, so this trace was made without it. ${REMEDY}`;
  const warnings = [...(result.warnings ?? []), warning];
  return { ...report, hasViewEffect: true, result: { ...result, warnings } };
}
