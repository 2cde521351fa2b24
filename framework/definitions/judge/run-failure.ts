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
  const {
    seed,
    verdict,
    class: kind,
    check,
    checkTitle,
    rule,
    reason,
    signature,
    event,
    repro,
  } = result;
  return { seed, verdict, class: kind, check, checkTitle, rule, reason, signature, event, repro };
}
