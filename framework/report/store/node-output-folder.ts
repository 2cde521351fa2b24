import { createHash } from 'node:crypto';
import {
  accessSync,
  constants,
  existsSync,
  linkSync,
  lstatSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { threadId } from 'node:worker_threads';
import { copyPath } from '../../common/node-copy.ts';
import { writeFile } from '../../common/node-write-file.ts';
import { orFileError, trySaving } from './node-file-errors.ts';
import { makeFolder } from '../../common/node-make-folder.ts';
import { runOrigin } from './node-run-origin.ts';
import { Trace } from '../../../sim/index.ts';
import { TRACE_FORMAT, type TraceHeader } from '../../definitions/files/trace-file.ts';
import { historyJson } from '../history-json.ts';
import { toJson } from '../json.ts';
import { metricsFile } from '../export/metrics-json.ts';
import { quoted } from '../shell-word.ts';
import type { JobReport } from '../../harness/job/job.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { planText, withTags } from '../../definitions/define/stored-values.ts';
import { withFaultsPath } from '../../loader/load/node-code-paths.ts';
import { failureIn, freeFolder } from './node-saved-failures.ts';

/** The folder for results, relative to the working directory. */
export const OUTPUT = '.faultlab';

const TRACE = 'trace.ndjson';
const METRICS = 'metrics.json';
/** The plan of the smaller run that a report has shown, in the folder of the original run. */
export const SHRUNK = 'shrunk.json';

/** Marks a folder whose shrunk plan is from an earlier report than the last one. */
const ORIGINAL_SHOWN = '.original-shown';

/** Returns true if the last report of the run in a folder has shown its shrunk plan. */
export function showedShrunkRun(folder: string): boolean {
  return existsSync(join(folder, SHRUNK)) && !existsSync(join(folder, ORIGINAL_SHOWN));
}

/** The plan from which `shrink` has made the run in a folder. */
export const UNSHRUNK = 'original.json';

/** Returns true for a file that a report or `shrink` has saved as the smaller plan of a run. */
export function isShrunkPlan(file: string | undefined): boolean {
  if (file === undefined) return false;
  return basename(file) === SHRUNK || existsSync(join(dirname(file), UNSHRUNK));
}

/** A larger trace is not saved with its run, because a stuck run can produce gigabytes. */
const MAX_TRACE_MB = 256;

/** A larger file of an experiment is stored once. A smaller one is copied, so it can be edited. */
const MAX_COPIED_BYTES = 2 ** 18;

/** Returns the folder of one run. The seed is escaped, because it may contain any character. */
export function runFolder(scenario: string, seed: string, root: string = OUTPUT): string {
  const name = encodeURIComponent(seed.replace(/\p{Surrogate}/gu, '\uFFFD'))
    .replace(/^\.+$/, (dots) => '%2E'.repeat(dots.length))
    .replaceAll('%2B', '+')
    // Avoid a clash with the sweep files in the same folder.
    .replace(/\.jsonl$/, '%2Ejsonl');
  // Forward slashes work on Windows too, and need no quotes in a printed command.
  return join(root, scenario, name).replaceAll(sep, '/');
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
 * `metrics.json` if they were recorded. Points the `latest` link in the root to the run. An
 * experiment is saved in {@link ownFolder}, and `target` gets a copy. A saved failure always stays;
 * see {@link freeFolder}.
 * @param maxTraceMb a larger trace is left out, which is noted on stderr and in `result.json`
 * @returns the folder, or undefined if the run has no plan or could not be saved
 */
export function writeRun(
  target: string,
  report: JobReport,
  root: string = OUTPUT,
  maxTraceMb: number = MAX_TRACE_MB,
): string | undefined {
  const folder = freeFolder(ownFolder(target, report.plan), report.result);
  return writeRunTo(folder, report, root, maxTraceMb);
}

function writeRunTo(
  folder: string,
  report: JobReport,
  root: string,
  maxTraceMb: number,
): string | undefined {
  const { plan } = report;
  if (plan === undefined) return undefined;
  if (!fillRunFolder(folder, () => writeRunFiles(folder, located(plan), report, maxTraceMb), root))
    return undefined;
  const files = ['result.json', 'plan.json', 'history.jsonl', TRACE, METRICS];
  copyToSharedFolder(folder, [...files, SHRUNK, ORIGINAL_SHOWN]);
  pointTo(folder, root);
  return folder;
}

/** Saves a run that only its plan repeats, and returns it with the command that does so. */
export function writeDerivedRun(
  target: string,
  run: JobReport,
  reproOf: (file: string) => string,
  root: string = OUTPUT,
): { readonly report: JobReport; readonly folder: string | undefined } {
  // The command identifies a hang, but depends on the folder, so the plan stands in for it.
  const identified = { ...run.result, repro: planHash(run.plan ?? {}) };
  const folder = freeFolder(ownFolder(target, run.plan), identified);
  const report = { ...run, result: { ...run.result, repro: reproOf(`${folder}/plan.json`) } };
  return { report, folder: writeRunTo(folder, report, root, MAX_TRACE_MB) };
}

/** Appends a hash of an experiment's settings and code to a run's folder, as in `1@5d41402a`. */
export function ownFolder(folder: string, plan: Plan | undefined): string {
  if (plan?.experiment === undefined) return folder;
  const { impl, reference, specimen } = plan.code ?? {};
  return `${folder}@${planHash([plan.experiment, impl, reference, specimen]).slice(0, 8)}`;
}

/**
 * Puts files of an experiment into the folder without a hash, and removes those that it lacks. Does
 * nothing if that folder holds another failure.
 */
function copyToSharedFolder(folder: string, names: readonly string[]): void {
  const shared = folder.replace(/@[\da-f]{8}(=\w+)?$/, '');
  if (shared === folder) return;
  const saved = failureIn(shared);
  if (saved !== undefined && saved !== failureIn(folder)) return;
  trySaving(shared, () => {
    prepareFolder(shared);
    for (const name of names) {
      const [from, to] = [join(folder, name), join(shared, name)];
      removeStale(to);
      if (existsSync(from)) orFileError(to, () => linkOrCopy(from, to));
    }
  });
}

function linkOrCopy(from: string, to: string): void {
  try {
    if (statSync(from).size > MAX_COPIED_BYTES) return linkSync(from, to);
  } catch {
    // The file system has no hard links.
  }
  copyPath(from, to);
}

/**
 * Creates a run's folder and calls `write`. If that fails, it prints a warning, returns false, and
 * removes `latest`, which would otherwise open an older run as if it were this one.
 */
export function fillRunFolder(folder: string, write: () => void, root: string = OUTPUT): boolean {
  const isSaved = trySaving(folder, () => {
    prepareFolder(folder);
    write();
  });
  if (!isSaved) trySaving(root, () => removeLatest(join(root, 'latest')));
  return isSaved;
}

/** Makes the path of a plan's `--faults` file absolute, as the paths of its code are. */
function located(plan: Plan): Plan {
  return withFaultsPath(plan, (path) => resolve(path));
}

function writeRunFiles(folder: string, plan: Plan, report: JobReport, maxTraceMb: number): void {
  const { result, history, model, reading, trace, metrics } = report;
  const write = (name: string, text: string): void => writeFile(join(folder, name), text);
  const stored = {
    ...result,
    ...runOrigin(plan),
    planHash: planHash(withTags(plan)),
    lastTracedEvent: report.lastEvent,
    look: `npx faultlab view ${quoted(folder)}`,
  };
  const writeResult = (traceOmitted?: string): void =>
    write('result.json', `${JSON.stringify({ ...stored, traceOmitted }, undefined, 2)}\n`);
  // A failure is only ever replaced by itself, and an earlier report names its shrunk plan.
  if (failureIn(folder) !== undefined && existsSync(join(folder, SHRUNK)))
    write(ORIGINAL_SHOWN, '');
  else for (const name of [SHRUNK, ORIGINAL_SHOWN]) removeStale(join(folder, name));
  writeResult();
  write('plan.json', planText(plan));
  const { scenario, seed } = plan;
  const about = { format: 1, kind: 'history', scenario, seed, model, reading };
  writeLines(join(folder, 'history.jsonl'), jsonLines(about, history, historyJson));
  if (trace.level === 'off') removeStale(join(folder, TRACE));
  else if (!writeTrace(folder, plan, Trace.from(trace), maxTraceMb * 2 ** 20)) {
    const note =
      `The trace was not saved, because it is larger than ${maxTraceMb} MB. ` +
      `To compute it again from the saved plan: npx faultlab replay ${quoted(folder)}`;
    writeResult(note);
    process.stderr.write(`${note}\n`);
  }
  if (metrics === undefined) removeStale(join(folder, METRICS));
  else write(METRICS, `${JSON.stringify(metricsFile(metrics, result))}\n`);
}

/**
 * Saves a trace as `trace.ndjson` in a folder that exists.
 * @returns false if the trace has more than `maxBytes`. The folder then has no trace
 */
export function writeTrace(
  folder: string,
  { scenario, seed }: Pick<TraceHeader, 'scenario' | 'seed'>,
  trace: Trace,
  maxBytes: number = Infinity,
): boolean {
  const { level } = trace;
  const header: TraceHeader = { format: TRACE_FORMAT, kind: 'trace', level, scenario, seed };
  return writeLines(join(folder, TRACE), jsonLines(header, trace), maxBytes);
}

/**
 * Saves the plan of a smaller run next to the original one, which `latest` still names.
 * @returns the file, or undefined if it could not be saved
 */
export function writeShrunkPlan(folder: string, plan: Plan): string | undefined {
  const file = writeOtherPlan(folder, SHRUNK, plan);
  if (file === undefined) return undefined;
  trySaving(folder, () => removeStale(join(folder, ORIGINAL_SHOWN)));
  copyToSharedFolder(folder, [ORIGINAL_SHOWN]);
  return file;
}

/** Saves the plan of the original run next to a shrunk one, so that its page can link to it. */
export function writeOriginalPlan(folder: string, plan: Plan): void {
  writeOtherPlan(folder, UNSHRUNK, plan);
}

function writeOtherPlan(folder: string, name: string, plan: Plan): string | undefined {
  const file = `${folder}/${name}`;
  const isSaved = trySaving(folder, () => writeFile(file, planText(located(plan))));
  if (isSaved) copyToSharedFolder(folder, [name]);
  return isSaved ? file : undefined;
}

/** Removes a file from an earlier run, which would be mistaken for part of this run. */
function removeStale(file: string): void {
  orFileError(file, () => rmSync(file, { force: true }));
}

/**
 * Returns the hash of a plan. A saved result includes it, so that an edited plan can be detected.
 */
export function planHash(plan: unknown): string {
  return createHash('sha256').update(toJson(plan)).digest('hex').slice(0, 12);
}

/** Writes JSON lines. If they exceed `maxBytes`, it removes the file and returns false. */
function writeLines(path: string, lines: Iterable<string>, maxBytes = Infinity): boolean {
  let bytes = 0;
  function* fitting(): Generator<string, undefined> {
    for (const line of lines) {
      bytes += Buffer.byteLength(line);
      if (bytes > maxBytes) throw new RangeError(`${path} is too large`);
      yield line;
    }
  }
  try {
    writeFile(path, fitting());
    return true;
  } catch (error) {
    removeStale(path);
    if (bytes > maxBytes) return false;
    throw error;
  }
}

function* jsonLines<T>(
  header: object,
  lines: Iterable<T>,
  format: (line: T) => string = toJson,
): Generator<string, undefined> {
  yield `${toJson(header)}\n`;
  for (const line of lines) yield `${format(line)}\n`;
}

/**
 * Points the `latest` link to a run's folder. On a file system without links, `latest` becomes a
 * copy of the folder. If that fails too, it prints a warning.
 */
export function pointTo(folder: string, root: string = OUTPUT): void {
  const latest = join(root, 'latest');
  // Replace the link atomically, because two commands may run in the same folder at once.
  const next = `${latest}-${process.pid}-${threadId}`;
  trySaving(latest, () => {
    try {
      const isLinked = tryLink(relative(dirname(latest), folder), next);
      // A rename cannot replace a folder, nor a junction on Windows.
      if (!isLinked || process.platform === 'win32' || isCopiedRun(latest)) removeLatest(latest);
      if (!isLinked) copyPath(folder, next);
      renameSync(next, latest);
    } finally {
      rmSync(next, { recursive: true, force: true });
    }
  });
}

function tryLink(target: string, link: string): boolean {
  try {
    // On Windows, creating a junction needs no privileges. Other systems ignore the type.
    symlinkSync(target, link, 'junction');
    return true;
  } catch {
    return false;
  }
}

function removeLatest(latest: string): void {
  rmSync(latest, { recursive: isCopiedRun(latest), force: true });
}

/**
 * Returns true if `latest` is a real folder that holds a saved run. Tools that follow symlinks when
 * they copy, such as `cp -RL` and CI artifact uploads, turn the link into such a folder.
 */
function isCopiedRun(latest: string): boolean {
  const isFolder = lstatSync(latest, { throwIfNoEntry: false })?.isDirectory() === true;
  return isFolder && ['result.json', 'output.txt'].some((name) => existsSync(join(latest, name)));
}
