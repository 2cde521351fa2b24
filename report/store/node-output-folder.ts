import { createHash } from 'node:crypto';
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  lstatSync,
  openSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { writePieces } from './node-export-file.ts';
import { orFileError } from './node-file-errors.ts';
import { makeFolder } from './node-make-folder.ts';
import { Trace } from '../../sim/index.ts';
import { TRACE_FORMAT, type TraceHeader } from '../../harness/files/trace-file.ts';
import { toJson } from '../export/json.ts';
import { metricsFile } from '../export/metrics-json.ts';
import type { JobReport } from '../../harness/run/job.ts';

/** The folder of results, under the folder the command runs in. */
export const OUTPUT = '.faultlab';

const TRACE = 'trace.ndjson';
const METRICS = 'metrics.json';

/** The folder of one run. A seed may hold any character, a folder's name may not. */
export function runFolder(scenario: string, seed: string, root: string = OUTPUT): string {
  const name = encodeURIComponent(seed.replace(/\p{Surrogate}/gu, '\uFFFD'))
    .replace(/^\.+$/, (dots) => '%2E'.repeat(dots.length))
    // The name of a file that keeps a sweep.
    .replace(/\.jsonl$/, '%2Ejsonl');
  return join(root, scenario, name);
}

/**
 * Make sure that results can be written, before a run that may take long.
 * @throws FileError if they cannot
 */
export function prepareFolder(folder: string): void {
  orFileError(folder, () => {
    makeFolder(folder);
    accessSync(folder, constants.W_OK);
  });
}

/**
 * Write a run: `result.json`, `plan.json`, `history.jsonl`, unless it is off `trace.ndjson`, and if
 * figures were kept `metrics.json`; `latest` in the root points to it.
 */
export function writeRun(folder: string, report: JobReport, root: string = OUTPUT): void {
  const { plan, result, history, model, trace, metrics } = report;
  if (plan === undefined) return;
  prepareFolder(folder);
  const write = (name: string, text: string): void =>
    orFileError(join(folder, name), (file) => writeFileSync(file, text));
  const look = `npx faultlab view ${folder}`;
  const told = { ...result, planHash: planHash(plan), look };
  write('result.json', `${JSON.stringify(told, undefined, 2)}\n`);
  write('plan.json', `${JSON.stringify(plan, undefined, 2)}\n`);
  const { scenario, seed } = plan;
  const about = { format: 1, kind: 'history', scenario, seed, model };
  writeLines(join(folder, 'history.jsonl'), about, history);
  const { level } = trace;
  const header: TraceHeader = { format: TRACE_FORMAT, kind: 'trace', level, scenario, seed };
  if (level !== 'off') writeLines(join(folder, TRACE), header, Trace.from(trace));
  else forget(join(folder, TRACE));
  if (metrics === undefined) forget(join(folder, METRICS));
  else write(METRICS, `${JSON.stringify(metricsFile(metrics, result))}\n`);
  pointTo(folder, root);
}

/** One of an earlier run would pass for that of this one. */
function forget(file: string): void {
  orFileError(file, () => rmSync(file, { force: true }));
}

/** What a result says of its plan: another plan beside it has another result. */
export function planHash(plan: unknown): string {
  return createHash('sha256').update(JSON.stringify(plan)).digest('hex').slice(0, 12);
}

function writeLines(path: string, header: object, lines: Iterable<object>): void {
  orFileError(path, () => {
    const file = openSync(path, 'w');
    try {
      writePieces(file, jsonLines(header, lines));
    } finally {
      closeSync(file);
    }
  });
}

function* jsonLines(header: object, lines: Iterable<object>): Generator<string, undefined> {
  yield `${toJson(header)}\n`;
  for (const line of lines) yield `${toJson(line)}\n`;
}

function pointTo(folder: string, root: string): void {
  const latest = join(root, 'latest');
  orFileError(latest, () => {
    // Put in place in one step: two commands may run side by side in one folder.
    const next = `${latest}-${process.pid}`;
    try {
      // A junction needs no rights on Windows; elsewhere the type is ignored.
      symlinkSync(relative(dirname(latest), folder), next, 'junction');
      // It cannot be renamed over another one there.
      if (process.platform === 'win32') rmSync(latest, { force: true });
      if (isCopiedRun(latest)) rmSync(latest, { recursive: true, force: true });
      renameSync(next, latest);
    } finally {
      rmSync(next, { force: true });
    }
  });
}

/**
 * Returns true if `latest` is a real folder that holds a saved run. Tools that follow symlinks when
 * they copy, such as `cp -RL` and CI artifact uploads, turn the link into such a folder.
 */
function isCopiedRun(latest: string): boolean {
  const isFolder = lstatSync(latest, { throwIfNoEntry: false })?.isDirectory() === true;
  return isFolder && existsSync(join(latest, 'result.json'));
}
