import { diagnose } from '../../go/wasm/diagnosis.ts';
import { isAsExpected } from '../../harness/judge/result.ts';
import type { JobReport } from '../../harness/run/job.ts';
import { outcomeText, type OutcomeOptions } from '../../report/text/outcome.ts';
import { print, textWidth } from './output.ts';

/** Prints the outcome of a traced run. A failure of Go code lists the lines that led to it. */
export function printOutcome(report: JobReport, options: Omit<OutcomeOptions, 'width'> = {}): void {
  const isGo = report.plan?.code?.runtime !== undefined;
  const diagnosis = isGo && !isAsExpected(report.result) ? diagnose(report) : [];
  print(outcomeText(report, { ...options, width: textWidth(), diagnosis }));
}
