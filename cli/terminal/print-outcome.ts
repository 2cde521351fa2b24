import type { JobReport } from '../../framework/harness/job/job.ts';
import { explainedOutcome } from '../../framework/report/store/node-explained-failure.ts';
import type { Shrinking } from '../../framework/report/store/node-smaller-run.ts';
import type { OutcomeOptions } from '../../framework/report/text/outcome.ts';
import { sizeText } from '../../framework/report/text/shrink.ts';
import { Runs } from '../runs.ts';
import { print } from './output.ts';
import { ProgressLine } from './progress.ts';
import { remindOfCommand } from './reminder.ts';

/**
 * Prints each part of {@link explainedOutcome} as soon as it is ready. A failure is shrunk first if
 * the command has the option `--no-shrink`, and the user has not given it.
 */
export async function printExplainedOutcome(
  runs: Runs,
  report: JobReport,
  options: Omit<OutcomeOptions, 'width'> = {},
): Promise<void> {
  const status = new ProgressLine();
  const shrinking: Shrinking = {
    interrupted: runs.interrupted,
    runAfterInterrupt: (job) => Runs.runOnce(runs.scenario, runs.options, job),
    seen: ({ size }) => status.show(`Shrinking (Ctrl-C stops): ${sizeText(size)}`),
  };
  const all = runs.options.shrink === true ? { ...options, shrinking } : options;
  const reminder = remindOfCommand(report.result, 'the report of');
  try {
    for await (const text of explainedOutcome(runs, report, all)) {
      status.stop();
      print(text);
    }
  } finally {
    clearTimeout(reminder);
  }
}
