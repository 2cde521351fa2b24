import { existsSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { orFileError } from './node-file-errors.ts';
import { makeFolder } from './node-make-folder.ts';
import type { PlanCode } from '../../harness/define/plan.ts';
import type { Regression } from '../../harness/files/regression-file.ts';

/** The folder of Faultlab's own regressions. Other projects use `regressions/`. */
const OWN = join('scenarios', 'regressions');

/** Returns the path of a named regression, relative to the working directory. */
export function regressionFile(name: string): string {
  return join(existsSync(OWN) ? OWN : 'regressions', `${name}.json`);
}

/**
 * Saves a regression.
 * @throws FileError if the file cannot be written
 */
export function writeRegression(file: string, regression: Regression): void {
  const { plan } = regression;
  const { code } = plan;
  const stored = { ...regression, plan: { ...plan, code: code && portable(code) } };
  orFileError(file, () => {
    makeFolder(dirname(file));
    writeFileSync(file, `${JSON.stringify(stored, undefined, 2)}\n`);
  });
}

/**
 * Makes the code's paths relative and drops its hash, because a regression is committed with the
 * code and rerun after the code has changed.
 */
function portable({ scenarioFile, impl, specimen }: PlanCode): PlanCode {
  return { scenarioFile: fromHere(scenarioFile), impl: fromHere(impl), specimen };
}

function fromHere(path: string | undefined): string | undefined {
  if (path === undefined || !isAbsolute(path)) return path;
  const here = relative(process.cwd(), path);
  return here.startsWith('..') || isAbsolute(here) ? path : here.replaceAll('\\', '/');
}
