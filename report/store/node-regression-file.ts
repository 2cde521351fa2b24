import { existsSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { orFileError } from './node-file-errors.ts';
import { makeFolder } from './node-make-folder.ts';
import type { PlanCode } from '../../harness/define/plan.ts';
import { FileError } from '../../harness/files/file-error.ts';
import type { Regression } from '../../harness/files/regression-file.ts';

/** The folder of Faultlab's own regressions. Other projects use `regressions/`. */
const OWN = join('scenarios', 'regressions');

/** Returns the path of a named regression, relative to the working directory. */
export function regressionFile(name: string): string {
  return join(existsSync(OWN) ? OWN : 'regressions', `${name}.json`);
}

/**
 * Returns the JSON files in a folder and its subfolders, in order. A file is returned by itself.
 * @throws FileError if the path does not exist
 */
export function regressionFiles(path: string): string[] {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) throw new FileError(path, 'no such file or folder');
  if (!stat.isDirectory()) return [path];
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.json$/i.test(name))
    .toSorted()
    .map((name) => join(path, name));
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
function portable({ scenarioFile, packs, impl, specimen }: PlanCode): PlanCode {
  const own = packs && { packs: packs.map((pack) => fromHere(pack)!) };
  return { scenarioFile: fromHere(scenarioFile), ...own, impl: fromHere(impl), specimen };
}

/** Makes a path relative to the working directory, if it is inside it. */
export function fromHere(path: string | undefined): string | undefined {
  if (path === undefined || !isAbsolute(path)) return path;
  const here = relative(process.cwd(), path);
  return here.startsWith('..') || isAbsolute(here) ? path : here.replaceAll('\\', '/');
}
