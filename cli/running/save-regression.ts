import { existsSync } from 'node:fs';
import type { Plan } from '../../framework/harness/define/plan.ts';
import {
  regressionFile,
  writeRegression,
} from '../../framework/report/store/node-regression-file.ts';
import type { JobReport } from '../../framework/harness/job/job.ts';
import { UsageError } from '../../framework/harness/judge/usage-error.ts';

/**
 * Returns the path for a new regression. Call it before shrinking, so that a bad name fails early.
 * @param name the user's name for it, or true to derive one from the scenario and the seed or bug
 * @throws UsageError if the name is invalid or the file exists
 */
export function regressionName(name: string | true, plan: Plan): string {
  const file = regressionFile(name === true ? defaultName(plan) : name, plan);
  if (typeof name === 'string' && !/^\w[\w.-]*$/.test(name)) {
    throw new UsageError(
      `--save: "${name}" is not a valid name; use only letters, digits, "-", "." and "_"`,
    );
  }
  if (existsSync(file)) throw new UsageError(`--save: ${file} already exists; choose another name`);
  return file;
}

/** Saves a failing run as a regression. */
export function saveRegression(file: string, { plan, result }: JobReport): void {
  const { verdict, signature } = result;
  if (plan === undefined || signature === undefined)
    throw new Error('only a failing run can be saved as a regression');
  writeRegression(file, { format: 1, kind: 'regression', plan, expected: { verdict, signature } });
}

function defaultName({ scenario, seed, code }: Plan): string {
  const parts = [...scenario.split('/'), code?.specimen ?? `seed-${seed}`];
  return parts.join('-').replaceAll(/[^\w.-]/g, '_');
}
