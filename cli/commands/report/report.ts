import { readdirSync, statSync, rmSync } from 'node:fs';
import { join, basename, dirname } from 'node:path';
import { worstExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import { runFolder } from '../../../framework/report/store/node-output-folder.ts';
import { findFailure } from '../../../framework/report/store/node-saved-failures.ts';
import { isSweepFile, StoredSweep } from '../../../framework/report/store/node-sweep-file.ts';
import { drifted, groupKey, type SweepSummary } from '../../../framework/harness/sweep/summary.ts';
import { mergeSweep, partsByScenario } from './merge.ts';
import { withReporter } from '../../reporters/with-reporter.ts';
import type { Reporter } from '../../reporters/reporter.ts';
import { SweepProgress } from '../../reporters/sweep-progress.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import { orFileError } from '../../../framework/report/store/node-file-errors.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { GRADE_ONLY, gradescopeFile, type ReporterOptions } from '../../options/reporters.ts';
import { checkReads } from '../../../framework/common/node-outputs.ts';
import { checkWritableFolder } from '../../../framework/common/node-write-file.ts';

/** `report show [file...]`: prints the results of saved sweeps. */
export function showReport(paths: readonly string[], options: ReporterOptions): Promise<number> {
  return withSweepReporter(options, (reporter) =>
    worstExitCode(storedSweeps(paths).map((one) => reportStoredSweep(one, reporter).exitCode)),
  );
}

export interface MergeOptions extends ReporterOptions {
  readonly out: string;
}

/** `report merge <file...> --out DIR`: combines the shards of sweeps. */
export async function mergeReports(
  paths: readonly string[],
  options: MergeOptions,
): Promise<number> {
  if (options.out === '') throw new UsageError('--out: the folder name is empty');
  checkWritableFolder(options.out);
  const written: string[] = [];
  const merge = (parts: readonly StoredSweep[], reporter: Reporter): number =>
    mergeSweep(parts, options.out, reporter, (path) => written.push(path)).summary.exitCode;
  try {
    return await withSweepReporter(options, (reporter) =>
      worstExitCode(partsByScenario(storedSweeps(paths)).map((parts) => merge(parts, reporter))),
    );
  } catch (error) {
    // Remove the merged sweeps, so that the command can be repeated with the same folder.
    for (const path of written) rmSync(path);
    throw error;
  }
}

async function withSweepReporter(
  options: ReporterOptions & { readonly csv?: string | undefined },
  command: (reporter: Reporter) => number,
): Promise<number> {
  if (gradescopeFile(options) !== undefined) throw new UsageError(GRADE_ONLY);
  return await withReporter(
    { ...options, runsCsv: options.csv, reportsBadInput: true },
    undefined,
    command,
  );
}

/** Replays a saved sweep to a reporter as if it were running. */
function reportStoredSweep(stored: StoredSweep, reporter: Reporter): SweepSummary {
  const progress = new SweepProgress(stored.header, reporter);
  progress.addOpening(stored.opening()?.otherRuns);
  for (const result of stored.results()) progress.add(result);
  // A sweep without a summary was cut off, so treat it as interrupted.
  const { wallMs, drift, isBailed, isInterrupted = true } = stored.summary ?? {};
  const found: SweepSummary = {
    ...progress.summary(isInterrupted),
    ...(wallMs !== undefined && { wallMs }),
    ...(isBailed === true && { isBailed }),
  };
  const sum = drift === undefined ? found : drifted(found, drift);
  progress.end(sum, foldersBeside(stored, sum));
  return sum;
}

/** Returns the folders of the failures that were saved with a sweep. */
function foldersBeside({ path }: StoredSweep, { groups }: SweepSummary): Map<string, string> {
  const kept = groups.flatMap((group) => {
    const key = groupKey(group);
    // The other tests of a lab are one level higher, unless a release before 0.20.0 has saved them.
    const parents = [dirname(path), ...(group.tests ? [dirname(dirname(path))] : [])];
    const name = basename(runFolder('', key));
    return parents
      .flatMap((parent) => findFailure(join(parent, name), group.smallest) ?? [])
      .map((folder) => [key, folder] as const);
  });
  return new Map(kept);
}

/**
 * Opens the given sweep files, and the sweep files in the given folders in name order.
 * @throws FileError if a folder contains none
 */
export function storedSweeps(paths: readonly string[]): StoredSweep[] {
  const files = paths.flatMap(filesIn);
  checkReads(files);
  return files.map((path) => StoredSweep.open(path));
}

function filesIn(path: string): string[] {
  const isFolder = orFileError(path, () => statSync(path).isDirectory(), 'read');
  if (!isFolder) return [path];
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter(isSweepFile)
    .toSorted();
  if (names.length > 0) return names.map((name) => join(path, name));
  throw new FileError(path, 'this folder contains no saved sweep; run "faultlab sweep" first');
}
