import { Trace, type TraceRecord } from '../../../sim/index.ts';
import type { HistoryLine } from '../../../framework/definitions/define/history.ts';
import type { View } from '../../../framework/pack/view.ts';
import { PageFile } from '../../../framework/report/page/page-file.ts';
import { runPage } from '../../../framework/report/page/run-page.ts';
import { killedRun } from '../../../framework/loader/workers/killed-run.ts';
import type { JobReport } from '../../../framework/harness/job/job.ts';
import { RunData } from '../model/run-data.ts';

const info = {
  name: 'adhoc',
  once: false,
  probes: [],
  atLeast: {},
  expect: 'pass',
  sizes: [],
} as const;

/** Builds a run's report for a test, from trace records whose missing fields get defaults. */
export function reportOf(
  records: readonly Partial<TraceRecord>[],
  more: Partial<JobReport> = {},
): JobReport {
  const trace = new Trace();
  for (const [i, record] of records.entries()) {
    const event = record.event ?? i + 1;
    trace.record({ event, cause: event, timeUs: 10 * event, kind: 'wake', label: '', ...record });
  }
  const finding = { verdict: 'crash', check: '', message: '' } as const;
  const none = killedRun(info, '1', { kind: 'killed', finding, plan: undefined, wallMs: 0 });
  const result = { ...none.result, verdict: 'pass', reason: undefined, check: undefined } as const;
  return { ...none, result, trace: trace.toColumns(), ...more };
}

/** Builds a run's `RunData` for a test, from trace records whose missing fields get defaults. */
export function dataOf(
  records: readonly Partial<TraceRecord>[],
  more: Partial<JobReport> = {},
  views: readonly View[] = [],
): RunData {
  return new RunData(new PageFile(runPage(reportOf(records, more), views)));
}

/** Builds a history line for an operation that spans an interval. */
export function line(id: number, fromUs: number, untilUs: number | undefined): HistoryLine {
  return {
    id,
    client: 'c0',
    invoked: 2 * id,
    status: untilUs === undefined ? 'pending' : 'ok',
    input: { op: 'get', key: 'k' },
    invokedUs: fromUs,
    ...(untilUs === undefined ? {} : { completed: 2 * id + 1, completedUs: untilUs, output: 1 }),
  };
}
