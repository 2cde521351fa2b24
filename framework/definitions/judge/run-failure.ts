/** The fields of a result that a report needs in order to name a failure. */
import type { RunResult } from './result.ts';

/** A run that did not end as expected. */
export type RunFailure = Pick<
  RunResult,
  | 'seed'
  | 'verdict'
  | 'class'
  | 'check'
  | 'checkTitle'
  | 'rule'
  | 'reason'
  | 'signature'
  | 'event'
  | 'repro'
>;

export function failureOf(result: RunResult): RunFailure {
  const { seed, verdict, class: kind, check, checkTitle, rule, reason } = result;
  const { signature, event, repro } = result;
  return { seed, verdict, class: kind, check, checkTitle, rule, reason, signature, event, repro };
}

/** Returns the lab part whose skeleton ended a run by throwing `NotImplemented`, if any. */
export function unwrittenPart({ subject }: Pick<RunResult, 'subject'>): string | undefined {
  return subject?.['unwrittenPart']?.toString();
}
