import { existsSync, statSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import type { TraceMap } from '@jridgewell/trace-mapping';
import type { Edit } from '../../definitions/define/known-bug.ts';
import { packageFile } from '../../common/node-package-file.ts';
import type { UserModules } from './compile.ts';
import { compile } from './internal/node-compile.ts';
import { UserCodeError } from '../../common/user-code-error.ts';
import { mapBundleFrames, userCodeOf, type SourcePaths, type UserCode } from './user-code.ts';

export type { UserCode, UserModules };

/** Loads code under test in another language. */
export interface CodeLoader {
  takes(path: string): boolean;
  /**
   * @param wanted the layers that will be used; if omitted, the code is only inspected
   * @param log see {@link FixtureSpec.log}
   * @throws UserCodeError if the code cannot be loaded
   */
  load(path: string, wanted?: readonly string[], log?: string | true): Promise<UserCode>;
}

/**
 * Returns the absolute path of a user's file. A path under `examples/` falls back to the package's
 * own examples, so that the commands in the documentation work from any folder.
 */
export function userFile(path: string): string {
  const isExample = path.startsWith('examples/') && !existsSync(path);
  return isExample ? packageFile(path) : resolve(path);
}

/**
 * Bundles a TypeScript or JavaScript file with all of its imports. This is not a sandbox: the code
 * runs with the permissions of the process.
 * @param edit a change to apply to the file as it is read
 * @param isStrict true to reject the globals and modules of Node.js instead of simulating them
 * @throws UserCodeError if the file cannot be read or compiled
 */
export async function loadUserCode(
  path: string,
  modules: UserModules,
  edit?: Edit,
  isStrict: boolean = false,
): Promise<UserCode> {
  const file = userFile(path);
  const stat = statSync(file, { throwIfNoEntry: false });
  if (stat?.isFile() !== true) {
    const why = stat === undefined ? 'no such file' : 'not a regular file';
    throw new UserCodeError(`${path}: cannot be read: ${why}`);
  }
  const compiled = await compile({ file }, path, modules, { edit, isStrict });
  return userCodeOf(compiled, path, sourcesBeside(file));
}

/** Converts the sources of a bundle whose entry is `file`. */
export function sourcesBeside(file: string): SourcePaths {
  return (source) => relative(process.cwd(), resolve(dirname(file), source));
}

/** Replaces a stack's positions in the bundle `filename` with positions in its sources. */
export function mapFrames(stack: string, filename: string, map: TraceMap, root: string): string {
  return mapBundleFrames(stack, filename, map, sourcesBeside(resolve(root, filename)));
}
