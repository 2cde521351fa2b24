import { join, resolve } from 'node:path';
import type { Plan } from '../../definitions/define/plan.ts';
import { parseRegression, type Regression } from '../../definitions/files/regression-file.ts';
import { packageFile } from '../../common/node-package-file.ts';
import { readText } from '../../common/node-read-text.ts';
import type { FailureDetails } from '../../definitions/judge/result.ts';
import { portableCode, portablePath, withFaultsPath } from '../../loader/load/node-code-paths.ts';
import { withTags, withUnstored } from '../../definitions/define/stored-values.ts';
import { makeFolder } from '../../common/node-make-folder.ts';
import { OUTPUT } from './node-output-folder.ts';
import { writeFile } from '../../common/node-write-file.ts';

/** The folder in which a clone saves the plans of known bugs, which must continue to fail. */
const OWN = join('scenarios', 'regressions');

/** Returns the folder of a new regression, relative to the working directory. */
export function regressionFolder(bug: string | undefined): string {
  return bug !== undefined && resolve(OWN) === packageFile(OWN) ? OWN : 'regressions';
}

/**
 * Saves a regression.
 * @param isNew true to fail if the file exists
 * @throws FileError if the file cannot be written
 */
export function writeRegression(
  file: string,
  regression: Regression,
  { isNew = false }: { readonly isNew?: boolean } = {},
): void {
  const plan = withFaultsPath(withUnstored(regression.plan), (path) => portablePath(path, file));
  const { code } = plan;
  const stored = { ...regression, plan: { ...plan, code: code && portableCode(code, file) } };
  const text = `${JSON.stringify(withTags(stored), undefined, 2)}\n`;
  try {
    // Regressions are committed, so a kill must leave no temporary file among them.
    makeFolder(OUTPUT);
    writeFile(file, text, { isNew, temporaryFolder: OUTPUT });
  } catch {
    // That folder may be read-only, or on another file system.
    writeFile(file, text, { isNew });
  }
}

/**
 * Replaces the plan and the failure of a regression. The regression still belongs to the same test.
 * @throws FileError if the file cannot be read or written
 */
export function updateRegression(
  file: string,
  plan: Plan,
  { verdict, signature = '' }: FailureDetails,
): void {
  const before = parseRegression(readText(file), file);
  writeRegression(file, { ...before, plan, expected: { verdict, signature } });
}
