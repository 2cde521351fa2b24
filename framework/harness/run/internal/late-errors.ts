/** Catches the errors of a scenario's own code for which nothing waits. */
import { describeThrown, stackFromCause, type Host } from '../../../../sim/index.ts';
import type { Finding } from '../../../definitions/define/verdict.ts';

/**
 * Runs the checks of a finished run, and then waits for their async callbacks. The error of such a
 * callback would otherwise be lost, or fail the next run on this thread.
 */
export async function withAsyncErrors(
  host: Host,
  judge: () => Finding | undefined,
): Promise<Finding | undefined> {
  const errors: unknown[] = [];
  await host.runStarts((error) => void errors.push(error));
  try {
    const found = judge();
    await new Promise<void>((resolve) => host.yield(resolve));
    if (errors.length === 0 || found?.verdict === 'violation' || found?.verdict === 'crash')
      return found;
    const { message } = describeThrown(errors[0]);
    return {
      verdict: 'crash',
      check: 'stray rejection',
      kind: 'an async callback of a check throws',
      message: `an async callback of a check threw an error: ${message}`,
      stack: stackFromCause(errors[0]),
      thrown: errors[0],
    };
  } finally {
    host.runEnds();
  }
}
