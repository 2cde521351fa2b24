import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Trace } from '../../sim/index.ts';
import { upgradedTrace } from '../../framework/explain/trace/stored-trace.ts';
import { FileError } from '../../framework/common/file-error.ts';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';
import { withoutTags } from '../../framework/definitions/define/stored-values.ts';
import { parseJson } from '../../framework/definitions/files/json-file.ts';
import { parsePlan } from '../../framework/definitions/files/plan-file.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { parseTrace } from '../../framework/definitions/files/trace-file.ts';
import type { ComparedRun } from '../../framework/report/diff/compare-runs.ts';
import { readText } from '../../framework/common/node-read-text.ts';

/** Returns true if the folder holds a saved run with its trace. */
export function isRecorded(folder: string): boolean {
  return existsSync(folder) && statSync(folder).isDirectory() && existsSync(traceOf(folder));
}

/**
 * Reads a saved run from its files, without running anything.
 * @throws FileError
 */
export function recordedRun(folder: string): ComparedRun {
  const [resultFile, planFile] = ['result.json', 'plan.json'].map((name) => join(folder, name)) as [
    string,
    string,
  ];
  const result = parseJson(readText(resultFile), resultFile) as RunResult & {
    lastTracedEvent?: number;
  };
  const plan = parsePlan(readText(planFile), planFile);
  const { header, records } = parseTrace(readText(traceOf(folder)), traceOf(folder));
  if (result.digest === undefined || header.seed !== plan.seed) {
    throw new FileError(
      folder,
      'the result, plan and trace in this folder belong to different runs',
    );
  }
  const trace = new Trace(header.level);
  for (const record of upgradedTrace(records, 'simulator')) trace.record(record);
  const lastEvent = result.lastTracedEvent;
  return { name: 'saved run', plan, result, trace, history: historyOf(folder), lastEvent };
}

function traceOf(folder: string): string {
  return join(folder, 'trace.ndjson');
}

/** Reads a saved history, without its header line. */
function historyOf(folder: string): HistoryLine[] {
  const file = join(folder, 'history.jsonl');
  const [, ...lines] = readText(file).split('\n');
  return lines.flatMap((line, i) =>
    line === '' ? [] : [withoutTags(parseJson(line, `${file}: line ${i + 1}`)) as HistoryLine],
  );
}
