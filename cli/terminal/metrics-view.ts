import { metricsFile } from '../../report/export/metrics-json.ts';
import { metricsLines } from '../../report/text/metrics.ts';
import type { JobReport } from '../../harness/run/job.ts';
import { print, printJson } from './output.ts';
import { passDetails } from '../../report/text/pass.ts';

/** Prints the metrics of a run, if they were collected, as tables or as one JSON object. */
export function printMetrics({ metrics, result, overview }: JobReport, isJson: boolean): void {
  if (metrics === undefined) return;
  if (isJson) return printJson(metricsFile(metrics, result));
  print('');
  for (const line of passDetails({ result, overview })) print(line);
  for (const line of metricsLines(metrics, result, overview?.measured)) print(line);
}
