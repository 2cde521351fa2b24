/** Says how the run that a report explains differs from the one that has failed. */
import type { RunResult } from '../../harness/judge/result.ts';

/**
 * Returns the sentences that introduce a shrunk run.
 * @param result the result of the shrunk run
 */
export function smallerRunText(result: RunResult, original: RunResult): string {
  const [after, before] = [result, original].map(({ event, events }) => event ?? events);
  const [message, earlier] = [result, original].map(({ reason = '' }) => reason.split('\n')[0]);
  const size = after! < before! ? `, after ${after} events instead of ${before}` : '';
  const own = message === earlier ? '' : ` Its message is: ${message}`;
  return `This is a shrunk run, which fails the same check${size}.${own}`;
}
