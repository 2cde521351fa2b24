import type { JobReport } from '../../framework/harness/job/job.ts';
import { isAsExpected, type RunResult } from '../../framework/harness/judge/result.ts';
import { explainedOutcome } from '../../framework/report/text/node-explained-failure.ts';
import type { Shrinking } from '../../framework/report/text/node-smaller-run.ts';
import type { OutcomeOptions } from '../../framework/report/text/outcome.ts';
import { sizeText } from '../../framework/report/text/shrink.ts';
import { Runs } from '../runs.ts';
import { print } from './output.ts';
import { ProgressLine } from './progress.ts';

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
  const reminder = remindOfCommand(report.result);
  try {
    for await (const text of explainedOutcome(runs, report, all)) {
      status.stop();
      print(text);
    }
  } finally {
    clearTimeout(reminder);
  }
}

/** A report that takes longer than this names the command to repeat its run in advance, in ms. */
const REMINDER_MS = 5000;

/** The timeline of a run with this many events may keep a timer from firing for seconds. */
const LONG_RUN_EVENTS = 200_000;

/** A job in CI may be killed before a slow report ends, so its log gets the command early. */
function remindOfCommand(result: RunResult): NodeJS.Timeout | undefined {
  if (process.stderr.isTTY || isAsExpected(result) || result.repro === '') return undefined;
  const remind = (): void => void process.stderr.write(`running: the report of ${result.repro}\n`);
  if (result.events < LONG_RUN_EVENTS) return setTimeout(remind, REMINDER_MS);
  remind();
  return undefined;
}
