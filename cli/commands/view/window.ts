/** Chooses the part of a run that a page draws. Its graphs always cover the whole run. */
import { healingMs } from '../../../framework/harness/experiment/load.ts';
import { timesOf } from '../../../framework/harness/experiment/amounts.ts';
import { parseExperiment } from '../../../framework/harness/experiment/settings.ts';
import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import type { IntervalUs } from '../../../framework/definitions/measure/outages.ts';
import type { Job, JobReport } from '../../../framework/harness/job/job.ts';
import { MAX_RECORDS, windowRemark } from '../../../framework/report/page/run-page.ts';
import { duration } from '../../../framework/report/text/measurements.ts';
import type { Runs } from '../../runs.ts';

/** The number of trace records at which a window ends, by default and if the user has chosen it. */
const WINDOW_RECORDS = { usual: 500_000, chosen: 2_000_000 };

/** Before a run of at least this time, the user is told that it may not fit. */
const LONG_MS = 300_000;

/** @throws UsageError if the value of `--window` is not a rising range of times */
export function parseWindow(text: string | undefined): IntervalUs | undefined {
  if (text === undefined) return undefined;
  const [fromMs = NaN, untilMs = NaN] = timesOf(text);
  if (fromMs < untilMs) return { fromUs: 1000 * fromMs, untilUs: 1000 * untilMs };
  throw new UsageError(
    `--window: expected a start and a later end within 1h, such as 30s..40s, not "${text}"`,
  );
}

/**
 * Runs a job for a page. By default, the page of a long pass draws its start, and that of a long
 * failure its end. Returns undefined if interrupted.
 * @throws UsageError if the run ends before the chosen window
 */
export async function runForPage(
  runs: Runs,
  job: Job,
  chosen: IntervalUs | undefined,
): Promise<JobReport | undefined> {
  const run = (window: IntervalUs, maxRecords: number): ReturnType<Runs['run']> =>
    runs.run({ ...job, recordsViews: true, traceWindow: { ...window, maxRecords } });
  if (chosen === undefined) warnIfLong(runs, job);
  let report = await (chosen === undefined
    ? run({ fromUs: 0, untilUs: Infinity }, WINDOW_RECORDS.usual)
    : run(chosen, WINDOW_RECORDS.chosen));
  if (report?.picture?.window === undefined) return report;
  const { simMs } = report.result;
  const { fromUs, totalRecords } = report.picture.window;
  if (fromUs >= 1000 * simMs)
    throw new UsageError(`--window: the run ends at ${duration(simMs)}; choose an earlier window`);
  if (chosen === undefined && !isAsExpected(report.result)) {
    // Only a whole trace can explain a failure, so it is worth a larger page.
    const skipped = totalRecords <= MAX_RECORDS ? 0 : 1 - WINDOW_RECORDS.usual / totalRecords;
    const end = { fromUs: 1000 * Math.floor(skipped * simMs), untilUs: Infinity };
    report = await run(end, skipped === 0 ? Infinity : WINDOW_RECORDS.chosen);
  }
  if (report?.picture?.window) process.stderr.write(`${windowRemark(report.picture.window)}\n`);
  return report;
}

function warnIfLong({ options }: Runs, { from }: Job): void {
  const timeMs = 'plan' in from ? healingMs(from.plan.params) : parseExperiment(options)?.timeMs;
  if (timeMs === undefined || timeMs < LONG_MS) return;
  process.stderr.write(
    'This run may be too long to draw. Its page then has the graphs of the whole run, and the ' +
      'events of a part, which --window chooses.\n',
  );
}
