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
import { threadId } from 'node:worker_threads';
import { writePieces } from './node-export-file.ts';
import { orFileError } from './node-file-errors.ts';
import { makeFolder } from './node-make-folder.ts';
import { Trace } from '../../sim/index.ts';
import { TRACE_FORMAT, type TraceHeader } from '../../harness/files/trace-file.ts';
import { toJson } from '../export/json.ts';
import { metricsFile } from '../export/metrics-json.ts';
import type { JobReport } from '../../harness/run/job.ts';

/** The folder for results, relative to the working directory. */
export const OUTPUT = '.faultlab';

const TRACE = 'trace.ndjson';
const METRICS = 'metrics.json';

/** Returns the folder of one run. The seed is escaped, because it may contain any character. */
export function runFolder(scenario: string, seed: string, root: string = OUTPUT): string {
  const name = encodeURIComponent(seed.replace(/\p{Surrogate}/gu, '\uFFFD'))
    .replace(/^\.+$/, (dots) => '%2E'.repeat(dots.length))
    // Avoid a clash with the sweep files in the same folder.
    .replace(/\.jsonl$/, '%2Ejsonl');
  return join(root, scenario, name);
}

/**
 * Creates a folder and checks that it is writable. Call it before a run that may take long.
 * @throws FileError if the folder is not writable
 */
export function prepareFolder(folder: string): void {
  orFileError(folder, () => {
    makeFolder(folder);
    accessSync(folder, constants.W_OK);
  });
}

/**
 * Saves a run as `result.json`, `plan.json` and `history.jsonl`, plus `trace.ndjson` and
 * `metrics.json` if they were recorded. Points the `latest` link in the root to the run.
 */
export function writeRun(folder: string, report: JobReport, root: string = OUTPUT): void {
  const { plan, result, history, model, trace, metrics } = report;
  if (plan === undefined) return;
  prepareFolder(folder);
  const write = (name: string, text: string): void =>
    orFileError(join(folder, name), (file) => writeFileSync(file, text));
  const look = `npx faultlab view ${folder}`;
  const stored = { ...result, planHash: planHash(plan), look };
  write('result.json', `${JSON.stringify(stored, undefined, 2)}\n`);
  write('plan.json', `${JSON.stringify(plan, undefined, 2)}\n`);
  const { scenario, seed } = plan;
  const about = { format: 1, kind: 'history', scenario, seed, model };
  writeLines(join(folder, 'history.jsonl'), about, history);
  if (trace.level !== 'off') writeTrace(folder, plan, Trace.from(trace));
  else removeStale(join(folder, TRACE));
  if (metrics === undefined) removeStale(join(folder, METRICS));
  else write(METRICS, `${JSON.stringify(metricsFile(metrics, result))}\n`);
  pointTo(folder, root);
}

/** Saves a trace as `trace.ndjson` in a folder that exists. */
export function writeTrace(
  folder: string,
  { scenario, seed }: Pick<TraceHeader, 'scenario' | 'seed'>,
  trace: Trace,
): void {
  const { level } = trace;
  const header: TraceHeader = { format: TRACE_FORMAT, kind: 'trace', level, scenario, seed };
  writeLines(join(folder, TRACE), header, trace);
}

/** Removes a file from an earlier run, which would be mistaken for part of this run. */
function removeStale(file: string): void {
  orFileError(file, () => rmSync(file, { force: true }));
}

/**
 * Returns the hash of a plan. A saved result includes it, so that an edited plan can be detected.
 */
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

/** Points the `latest` link to a run's folder. */
export function pointTo(folder: string, root: string = OUTPUT): void {
  const latest = join(root, 'latest');
  orFileError(latest, () => {
    // Replace the link atomically, because two commands may run in the same folder at once.
    const next = `${latest}-${process.pid}-${threadId}`;
    try {
      // On Windows, creating a junction needs no privileges. Other systems ignore the type.
      symlinkSync(relative(dirname(latest), folder), next, 'junction');
      // Windows cannot rename a junction over an existing one.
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
