/** Stores one list of failures per solution, which `test` and `grade` share for `--only-failed`. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { trySaving } from '../../../framework/report/store/node-file-errors.ts';
import { OUTPUT, runFolder } from '../../../framework/report/store/node-output-folder.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';

/** A test or scenario, and a seed with which it has failed. */
export interface StoredFailure {
  /** The name as `grade` prints it, which ends with ` -race` for a run with the race detector. */
  readonly name: string;
  readonly seed: string;
  /** The Go package of the test. Only `test` records it. */
  readonly folder?: string | undefined;
  /** True if the seed has failed with `--stress`, without which it gives another run. */
  readonly isStress?: boolean | undefined;
  /** True if the test has not failed, but could not run, as after a compile error. */
  readonly isUnrun?: boolean | undefined;
}

const format = z.array(
  z.object({
    name: z.string(),
    seed: z.string(),
    folder: z.string().optional(),
    isStress: z.boolean().optional(),
    isUnrun: z.boolean().optional(),
  }),
);

/** The error of `--only-failed` if it has nothing to run. */
export const NO_STORED_FAILURE =
  '--only-failed: no failure of the selected tests is stored; run them without this option';

const LIST = 'failures';

/** Returns the stored failures of a solution. Empty if none can be read. */
export function readFailures(solution: string): readonly StoredFailure[] {
  return readList(LIST, solution) ?? readSeparateLists(solution);
}

/** Replaces the stored failures of a solution. Only warns if they cannot be written. */
export function writeFailures(solution: string, failures: readonly StoredFailure[]): void {
  if (failures.length === 0 && readFailures(solution).length === 0) return;
  const file = fileOf(LIST, solution);
  trySaving(file, () => writeFile(file, `${JSON.stringify(failures, undefined, 2)}\n`));
}

/** Reads the lists of version 0.5.0, which had one for each command and mode. */
function readSeparateLists(solution: string): StoredFailure[] {
  const ofGrade = ['grade', 'failed-grades'].flatMap((list) => readList(list, solution) ?? []);
  const ofTest = ['', '-stress', '-race', '-stress-race'].flatMap((mode) =>
    (readList(`failed-tests${mode}`, solution) ?? []).map(({ name: path, seed }) => ({
      name: path.replace(/.*\//, '') + (mode.includes('race') ? ' -race' : ''),
      seed,
      folder: dirname(path),
      isStress: mode.includes('stress'),
    })),
  );
  return [...ofGrade, ...ofTest];
}

function readList(list: string, solution: string): StoredFailure[] | undefined {
  try {
    return format.parse(JSON.parse(readFileSync(fileOf(list, solution), 'utf8')));
  } catch {
    return undefined;
  }
}

function fileOf(list: string, solution: string): string {
  const path = resolve(solution);
  // A file name has at most 255 bytes, and an escaped letter takes up to 12.
  const fits = Buffer.byteLength(runFolder('', path, '')) <= 255;
  const name = fits ? path : createHash('sha256').update(path).digest('hex');
  return join(runFolder(list, name, OUTPUT), 'failed.json');
}
