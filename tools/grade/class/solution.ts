import { readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isGoModule } from '../../go/wasm/node-loader.ts';
import { findRoots } from '../../go/build/node-module.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import { ANY_NAME } from '../../../framework/loader/user-code/declared-exports.ts';
import { isBeside } from './unpack.ts';
import { declaredSolution } from '../../../framework/loader/user-code/node-project.ts';
import {
  exportsBelow,
  filesBelow,
} from '../../../framework/loader/user-code/node-source-folder.ts';
import { oneOfLayers } from '../../../framework/loader/user-code/layer-files.ts';

/** The maximum depth of nested folders that is searched. */
const MAX_DEPTH = 8;

/** Thrown if a folder has no code of the labs. */
export class NoSolution extends FileError {}

/**
 * Searches a folder and its subfolders for a student's solution. Go labs are preferred. Returns the
 * folder itself if it has several copies of the Go labs, or several files that may export a layer.
 * @throws FileError if there is no solution
 */
export async function solutionIn(folder: string, layers: readonly string[]): Promise<string> {
  const declared = declaredSolution(unwrapped(folder));
  if (declared !== undefined) return declared;
  let level = [folder];
  for (let depth = 0; depth < MAX_DEPTH && level.length > 0; depth++) {
    const modules = level.filter(isGoModule);
    if (modules.length > 0)
      return findRoots(folder).length > 1 ? folder : only(folder, modules, 'Go modules');
    level = level.flatMap(subfoldersOf);
  }
  const found = (await exportsBelow(folder)).filter(
    ({ name }) => name === ANY_NAME || layers.includes(name),
  );
  if (found.some(({ name }) => name !== ANY_NAME))
    return found.every(({ file }) => file === found[0]!.file) ? found[0]!.file : folder;
  if ([...filesBelow(folder)].some((file) => file.endsWith('.go'))) {
    if (findRoots(folder).length > 0) return folder;
    throw new FileError(folder, 'contains Go files, but no package of the labs');
  }
  throw new NoSolution(
    folder,
    `contains no Go module, and no file that exports ${oneOfLayers(layers)}`,
  );
}

/** Skips the folders that contain nothing but another folder, as zipping a project creates. */
export function unwrapped(folder: string): string {
  const [first, ...rest] = readdirSync(folder, { withFileTypes: true }).filter(
    ({ name }) => !isBeside(name),
  );
  const isWrapper = rest.length === 0 && first?.isDirectory() === true && first.name !== 'src';
  return isWrapper ? unwrapped(join(folder, first.name)) : folder;
}

/** @throws FileError if more than one path was found */
export function only(folder: string, found: readonly string[], what: string): string {
  if (found.length === 1) return found[0]!;
  const names = found.slice(0, 3).map((path) => relative(folder, path));
  throw new FileError(folder, `contains ${found.length} ${what}, such as ${names.join(' and ')}`);
}

function subfoldersOf(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !isBeside(entry.name))
    .map(({ name }) => join(folder, name));
}
