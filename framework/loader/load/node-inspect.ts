/** Describes the code under test before a scenario is chosen for it. */
import { inspectFolder } from '../user-code/layer-files.ts';
import { loadImplementation } from './node-load-fixture.ts';
import { isFolder, readFolder } from '../user-code/node-source-folder.ts';
import { userFile, type CodeLoader, type UserModules } from '../user-code/node-user-code.ts';
import { fileInspector } from '../user-code/node-user-folder.ts';
import { describeCode } from '../user-code/user-code.ts';
import type { CodeInfo } from '../user-code/code-info.ts';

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
    const folder = await readFolder(userFile(impl), impl);
    const info = await inspectFolder(folder, layers, fileInspector(modules));
    // This thread has survived the errors, so `loadUserFolder` will too.
    return { ...info, sources: info.sources!.map((one) => ({ ...one, isDeferred: true })) };
  }
  const { sources, ...info } = describeCode(await loadImplementation(impl, modules, loaders));
  return isScript ? { ...info, sources } : info;
}
