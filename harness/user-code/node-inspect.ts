/** Describes the code under test before a scenario is chosen for it. */
import type { CodeInfo } from '../run/job.ts';
import { inspectFolder } from './layer-files.ts';
import { loadImplementation } from './node-load-target.ts';
import { isFolder, readFolder } from './node-source-folder.ts';
import { userFile, type CodeLoader, type UserModules } from './node-user-code.ts';
import { UserCodeError } from './user-code-error.ts';
import { describeCode } from './user-code.ts';

/**
 * Loads the code under test and describes it.
 * @param layers the exports to look for if the code is a folder of TypeScript or JavaScript
 * @throws UserCodeError if no part of the code can be loaded
 */
export async function inspectCode(
  impl: string,
  modules: UserModules,
  loaders: readonly CodeLoader[] = [],
  layers: readonly string[] = [],
): Promise<CodeInfo> {
  const isScript = !loaders.some((loader) => loader.takes(impl));
  if (isScript && isFolder(userFile(impl))) {
    return await inspectFolder(await readFolder(userFile(impl), impl), layers, (file) =>
      inspectCode(file, modules).catch((error: unknown) => {
        if (error instanceof UserCodeError) return error.message;
        throw error;
      }),
    );
  }
  const { sources, ...info } = describeCode(await loadImplementation(impl, modules, loaders));
  return isScript ? { ...info, sources } : info;
}
