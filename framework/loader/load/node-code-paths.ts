/** Stores and finds the files that a saved plan names, whatever the working directory is. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import type { Plan, PlanCode } from '../../definitions/define/plan.ts';
import { FileError } from '../../common/file-error.ts';
import { parseJson } from '../../definitions/files/json-file.ts';
import { readText } from '../../common/node-read-text.ts';
import { UserCodeError } from '../../common/user-code-error.ts';
import { userFile } from '../user-code/node-user-code.ts';
import { filesDefining, isTestFile } from './node-moved-scenario.ts';

/**
 * Returns the code with which a saved plan runs, with paths that work in the working directory.
 * @param isReplaced true if the caller has its own code under test, and needs only the scenario
 * @param warn receives a note if the scenario's file has moved
 * @throws FileError if the plan does not name the code that failed, or if several files could be
 *   that of its scenario
 */
export function codeOfPlan(
  { scenario, code = {} }: Plan,
  file: string,
  isReplaced: boolean,
  warn?: (text: string) => void,
): PlanCode {
  if (code.isInline === true && !isReplaced) {
    throw new FileError(
      file,
      'the code that failed was defined in a test, so it cannot be loaded from a file. Run that ' +
        'test, or give the code with --impl, "layers" or "implementation".',
    );
  }
  const { scenarioFile, packs, invariants, isStrict } = code;
  const wanted = isReplaced ? { scenarioFile, packs, invariants, isStrict } : code;
  const found = mapPaths(wanted, (path) => copiedPath(path, file) ?? savedPath(path, file));
  const { scenarioFile: path } = found;
  if (path === undefined || existsSync(userFile(path))) return found;
  return { ...found, scenarioFile: movedScenarioFile(scenario, path, file, { warn }) ?? path };
}

/** @throws UserCodeError if only a test has the scenario with which a saved plan has failed */
export function rejectPlanOfCopy({ scenario, code }: Plan, file: string): void {
  if (code?.checkOfCopy === undefined) return;
  throw new UserCodeError(
    `${file}: the check "${code.checkOfCopy}" has failed in a test's own copy of ${scenario}, ` +
      'and that copy cannot be loaded from a file. Run that test.',
  );
}

/** If a run's project was copied after the run was saved, returns the copy of a file, if any. */
function copiedPath(path: string, file: string): string | undefined {
  const resultFile = join(dirname(file), 'result.json');
  const isInStore = foldersAbove(file).some((folder) => basename(folder) === '.faultlab');
  if (!isInStore || !isAbsolute(path) || !existsSync(resultFile)) return undefined;
  const { savedIn } = (parseJson(readText(resultFile), resultFile) ?? {}) as { savedIn?: unknown };
  if (typeof savedIn !== 'string') return undefined;
  const copy = resolve(baseOf(file), relative(savedIn, path));
  return copy !== path && existsSync(copy) ? fromHere(copy) : undefined;
}

interface MoveOptions {
  /** The real paths of a scenario that is known to have the name, starting with its own file. */
  readonly own?: readonly string[];
  /** True if a test file may define the scenario. */
  readonly isInTest?: boolean;
  readonly warn?: ((text: string) => void) | undefined;
}

/**
 * Returns the file that now defines a saved plan's scenario, or undefined if none does.
 * @param before the file that the plan names, which no longer defines the scenario
 * @throws FileError if several files do
 */
export function movedScenarioFile(
  name: string,
  before: string,
  file: string,
  { own = [], isInTest = false, warn }: MoveOptions,
): string | undefined {
  const others = filesDefining(name, projectOf(file) ?? baseOf(file)).filter(
    (path) => (isInTest || !isTestFile(path)) && !own.includes(realpathSync(path)),
  );
  const candidates = [...own.slice(0, 1), ...others];
  const [found] = candidates.map(fromHere);
  if (found === undefined) return undefined;
  const gone = `the scenario "${name}" is no longer in ${before}`;
  const field = `set "${isInTest ? 'file' : 'scenarioFile'}" to`;
  const paths = candidates.map((path) => `"${portablePath(path, file)}"`).join(' or ');
  if (candidates.length > 1) {
    const both = candidates.map(fromHere).join(' and ');
    throw new FileError(file, `${gone}, and ${both} each define it. To choose, ${field} ${paths}.`);
  }
  warn?.(`${file}: ${gone}, so the one in ${found} runs. To confirm, ${field} ${paths}.`);
  return found;
}

/** Converts a path that a saved plan names to one that works in the working directory. */
export function savedPath(path: string, file: string): string {
  return locate(path, baseOf(file));
}

/**
 * Makes the code's paths relative and drops its hash, because a regression is committed with the
 * code and rerun after the code has changed.
 */
export function portableCode(code: PlanCode, file: string): PlanCode {
  return mapPaths(code, (path) => portablePath(path, file));
}

/** Makes the code's paths relative to the working directory, and drops its hash. */
export function codeFromHere(code: PlanCode): PlanCode {
  return mapPaths(code, fromHere);
}

/** Converts the path of a plan's `--faults` file, which is stored like the paths of its code. */
export function withFaultsPath(plan: Plan, convert: (path: string) => string): Plan {
  const { faultsFile = 'none' } = plan;
  return faultsFile === 'none' ? plan : { ...plan, faultsFile: convert(faultsFile) };
}

/** Converts a path to the form in which the saved plan `file` stores it. */
export function portablePath(path: string, file: string): string {
  const base = baseOf(file);
  const isInProject = [base, projectOf(file) ?? '.', '.'].some((folder) => isInside(folder, path));
  // A name that is not a file is a package, or one of Faultlab's examples.
  return !existsSync(path) || (isAbsolute(path) && !isInProject) ? path : relativePath(base, path);
}

/** Makes a path relative to the working directory, if it is inside it. */
export function fromHere(path: string): string {
  return isAbsolute(path) && isInside('.', path) ? relativePath('.', path) : path;
}

/** Returns the nearest folder above a file that has a package.json. */
export function projectOf(file: string): string | undefined {
  return foldersAbove(file).find((folder) => existsSync(join(folder, 'package.json')));
}

/**
 * Returns the folder at which the paths in a saved plan start. That is the folder that contains
 * `regressions/` or `.faultlab/`, or else the file's project.
 */
function baseOf(file: string): string {
  const store = foldersAbove(file).find((folder) =>
    ['regressions', '.faultlab'].includes(basename(folder)),
  );
  return store === undefined ? (projectOf(file) ?? '.') : dirname(store);
}

/**
 * Looks for a path in `base`, and then in the working directory. If the project has moved, this
 * returns the longest suffix of the path that exists.
 */
function locate(path: string, base: string): string {
  const parts = path.split(/[/\\]/);
  const suffixes = /^(\/|\w:)/.test(path) ? parts.map((_, i) => parts.slice(i).join('/')) : [path];
  const found = suffixes
    .flatMap((suffix) => [resolve(base, suffix), resolve(suffix)])
    .find((candidate) => existsSync(candidate));
  return found === undefined || found === resolve(path) ? path : fromHere(found);
}

function mapPaths(code: PlanCode, map: (path: string) => string): PlanCode {
  const { scenarioFile, packs, invariants, impl, reference, specimen, isInline, checkOfCopy } =
    code;
  return {
    scenarioFile: scenarioFile && map(scenarioFile),
    packs: packs?.map(map),
    ...(invariants && { invariants: invariants.map(map) }),
    impl: impl && map(impl),
    ...(reference && { reference }),
    specimen,
    ...(code.isStrict === true && { isStrict: true }),
    isInline,
    ...(checkOfCopy !== undefined && { checkOfCopy }),
  };
}

function foldersAbove(path: string): string[] {
  const parent = dirname(resolve(path));
  return parent === dirname(parent) ? [parent] : [parent, ...foldersAbove(parent)];
}

function relativePath(folder: string, path: string): string {
  return relative(folder, path).replaceAll('\\', '/') || '.';
}

function isInside(folder: string, path: string): boolean {
  const way = relativePath(folder, path);
  return way.split('/')[0] !== '..' && !isAbsolute(way);
}
