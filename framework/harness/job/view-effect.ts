/** Detects a `view()` that changes its node. Only a traced run calls it after each step. */
import { Trace } from '../../../sim/index.ts';
import { UserCodeError } from '../judge/user-code-error.ts';
import { hideViews } from '../record/layer-call.ts';
import type { Run, RunOptions } from '../run/run-plan.ts';

/**
 * Repeats a failed run whose trace has read a view, so that a failure is not reported if it exists
 * only because of that.
 * @param repeat runs the same plan with only these observers
 * @throws UserCodeError if reading the views has changed the run
 */
export async function rejectViewEffect(
  { result }: Run,
  repeat: (observers: Pick<RunOptions, 'trace' | 'attach'>) => Promise<Run>,
): Promise<void> {
  const { digest, verdict } = (await repeat({})).result;
  if (digest === result.digest) return;
  // The run may also differ for another reason, such as state that survives a run.
  if ((await repeat({ trace: new Trace(), attach: hideViews })).result.digest !== digest) return;
  throw new UserCodeError(
    `view() changes the run: with a trace, which calls view(), the verdict is ${result.verdict}. ` +
      `Without those calls, it is ${verdict}, with another digest. Make view() only read the state`,
  );
}
