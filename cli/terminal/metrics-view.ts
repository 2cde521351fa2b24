import { metricsFile } from '../../framework/report/export/metrics-json.ts';
import { metricsLines } from '../../framework/report/text/metrics.ts';
import type { JobReport } from '../../framework/harness/job/job.ts';
import { print, printJson } from './output.ts';
import { passDetails } from '../../framework/report/text/pass.ts';

/** Prints the metrics of a run, if they were collected, as tables or as one JSON object. */
export function printMetrics({ metrics, result, overview }: JobReport, isJson: boolean): void {
  if (metrics === undefined) return;
  if (isJson) return printJson(metricsFile(metrics, result));
  print('');
  for (const line of passDetails({ result, overview })) print(line);
  for (const line of metricsLines(metrics, result, overview)) print(line);
}
