import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import {
  regressionFolder,
  writeRegression,
} from '../../framework/report/store/node-regression-file.ts';
import type { JobReport } from '../../framework/harness/job/job.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { checkWritable, checkWritableFolder } from '../../framework/common/node-write-file.ts';

/**
 * Checks the value of `--save` before the search for a failure, whose seed may be part of the name.
 * @throws the same errors as {@link regressionName}
 */
export function checkSave(name: string | true, bug: string | undefined): void {
  if (name === true) checkWritableFolder(regressionFolder(bug));
  else newFile(name, bug);
}

/**
 * Returns the path for a new regression. Call it before shrinking, so that a bad name fails early.
 * @param name the user's name for it, or true to derive one from the scenario and the seed or bug
 * @throws UsageError if the name is invalid or the file exists
 * @throws FileError if the file cannot be written
 */
export function regressionName(name: string | true, plan: Plan): string {
  return newFile(name === true ? defaultName(plan) : name, plan.code?.specimen);
}

function newFile(name: string, bug: string | undefined): string {
  if (!/^\w[\w.-]*$/.test(name)) {
    throw new UsageError(
      `--save: "${name}" is not a valid name; use only letters, digits, "-", "." and "_"`,
    );
  }
  const file = join(regressionFolder(bug), `${name}.json`);
  if (existsSync(file)) throw new UsageError(`--save: ${file} already exists; choose another name`);
  checkWritable(file);
  return file;
}

/**
 * Saves a failing run as a new regression.
 * @throws FileError if it cannot be written, or another command has taken the name meanwhile
 */
export function saveRegression(file: string, { plan, result }: JobReport): void {
  const { verdict, signature } = result;
  if (plan === undefined || signature === undefined)
    throw new Error('only a failing run can be saved as a regression');
  writeRegression(
    file,
    { format: 1, kind: 'regression', plan, expected: { verdict, signature } },
    { isNew: true },
  );
}

function defaultName({ scenario, seed, code }: Plan): string {
  const parts = [...scenario.split('/'), code?.specimen ?? `seed-${seed}`];
  return parts.join('-').replaceAll(/^\W|[^\w.-]/g, '_');
}
