import type { JobReport } from '../../harness/run/job.ts';
import { outcomeText, type OutcomeOptions } from '../../report/text/outcome.ts';
import { print, textWidth } from './output.ts';

/** Prints the outcome of a traced run. */
export function printOutcome(report: JobReport, options: Omit<OutcomeOptions, 'width'> = {}): void {
  print(outcomeText(report, { ...options, width: textWidth() }));
}
