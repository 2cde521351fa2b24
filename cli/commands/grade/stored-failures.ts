/** Stores the failures of a quick grade and of `test`, for `--only-failed`. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import type { GradeRow } from '../../../report/grade/grade-rows.ts';
import { OUTPUT, prepareFolder, runFolder } from '../../../report/store/node-output-folder.ts';

/** A test or scenario that failed, and its first failing seed. */
export interface StoredFailure {
  readonly name: string;
  readonly seed: string;
}

const format = z.array(z.object({ name: z.string(), seed: z.string() }));

/** Returns the failures of a solution's last quick grade. Empty if none can be read. */
export function storedFailures(solution: string): readonly StoredFailure[] {
  return readFailures('grade', solution).filter(({ seed }) => /^\d+$/.test(seed));
}

/** Returns a solution's failures in the list of this name. Empty if none can be read. */
export function readFailures(list: string, solution: string): readonly StoredFailure[] {
  try {
    return format.parse(
      JSON.parse(readFileSync(join(folderOf(list, solution), 'failed.json'), 'utf8')),
    );
  } catch {
    // If the file cannot be read, every test runs again, so no failure is missed.
    return [];
  }
}

/** Replaces the stored failures of a solution with those in the rows of its latest grade. */
export function storeFailures(
  solution: string,
  rows: readonly GradeRow[],
  kept: readonly StoredFailure[],
): void {
  const failures = rows.flatMap((row): StoredFailure[] => {
    // Store an official test that did not run as failed, so that `--only-failed` runs it.
    const [seed = row.isOfficial && row.ran === 0 ? '1' : undefined] = (row.stricter ?? row).failed;
    return seed === undefined ? [] : [{ name: row.test, seed }];
  });
  writeFailures('grade', solution, [...failures, ...kept]);
}

/** Replaces a solution's failures in the list of this name. */
export function writeFailures(
  list: string,
  solution: string,
  failures: readonly StoredFailure[],
): void {
  const file = join(folderOf(list, solution), 'failed.json');
  if (failures.length === 0) {
    rmSync(file, { force: true });
    return;
  }
  prepareFolder(folderOf(list, solution));
  writeFileSync(file, `${JSON.stringify(failures, undefined, 2)}\n`);
}

function folderOf(list: string, solution: string): string {
  const path = resolve(solution);
  // A file name has at most 255 bytes, and an escaped letter takes up to 12.
  const fits = Buffer.byteLength(runFolder('', path, '')) <= 255;
  return runFolder(list, fits ? path : createHash('sha256').update(path).digest('hex'), OUTPUT);
}
