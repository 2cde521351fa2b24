/** Loads a folder of TypeScript or JavaScript as if it were one file. */
import { join } from 'node:path';
import * as sim from '../../../sim/index.ts';
import { VERSION } from '../../common/version.ts';
import type { UserModules } from './compile.ts';
import { namesUsedFrom } from './internal/faultlab-imports.ts';
import {
  entryOfFolder,
  inspectFolder,
  withLoadedExports,
  type InspectFile,
} from './layer-files.ts';
import { checkoutVersion } from './node-checkout.ts';
import { compile } from './internal/node-compile.ts';
import { readFolder } from './node-source-folder.ts';
import { loadUserCode, sourcesBeside, userFile } from './node-user-code.ts';
import { CompileError, UserCodeError } from '../../common/user-code-error.ts';
import { describeCode, userCodeOf, type UserCode } from './user-code.ts';
import type { LayerSource } from './code-info.ts';

/** Returns a function that loads a file in this thread. */
export function fileInspector(modules: UserModules, isStrict: boolean = false): InspectFile {
  return async (file) => {
    try {
      return describeCode(await loadUserCode(file, modules, undefined, isStrict));
    } catch (error) {
      if (error instanceof UserCodeError) return error.message;
      throw error;
    }
  };
}

/**
 * Bundles the files of a folder that export one of the layers. If only some of them load, the error
 * of another one is thrown after a run that has called one of its layers.
 * @throws UserCodeError if no such file loads
 */
export async function loadUserFolder(
  path: string,
  modules: UserModules,
  layers: readonly string[],
  isStrict: boolean = false,
): Promise<UserCode> {
  const root = userFile(path);
  const version = checkoutVersion(root);
  const otherVersion = version === VERSION ? undefined : version;
  const inspectFile = fileInspector(modules, isStrict);
  const folder = await withLoadedExports(await readFolder(root, path), layers, inspectFile);
  const load = async (wanted: readonly string[]): Promise<UserCode> => {
    const { file, source } = entryOfFolder(folder, wanted);
    const entry = { file: join(root, file), source };
    const compiled = await compile(entry, path, modules, { edit: undefined, isStrict });
    if (otherVersion !== undefined) requireSimulatorNames(compiled.code, path);
    const code = userCodeOf(compiled, path, sourcesBeside(entry.file));
    code.load();
    return code;
  };
  try {
    return await load(layers);
  } catch (error) {
    if (!(error instanceof UserCodeError)) throw error;
    if (otherVersion !== undefined) {
      throw new UserCodeError(
        `${error.message}\nThis is a checkout of Faultlab ${otherVersion}, but its labs must run ` +
          `in the simulator of ${VERSION}. Merge this release into the checkout.`,
        { cause: error },
      );
    }
    const { sources = [] } = await inspectFolder(folder, layers, inspectFile);
    const broken = sources.filter((source) => source.error !== undefined);
    if (broken.length === 0) throw error;
    const usable = layers.filter((name) => !broken.some(({ layer }) => layer === name));
    return withBrokenLayers(await load(usable), broken);
  }
}

/** Rejects a bundle that uses a name which the simulator lacks, and so would crash in its run. */
function requireSimulatorNames(bundle: string, path: string): void {
  const missing = new Set(namesUsedFrom(bundle, 'faultlab/sim').filter((name) => !(name in sim)));
  if (missing.size === 0) return;
  const names = [...missing].join(', ');
  throw new UserCodeError(`cannot load ${path}: the simulator does not export ${names}`);
}

/** Adds layers that throw their load error, so that the reference never runs in their place. */
function withBrokenLayers(code: UserCode, broken: readonly LayerSource[]): UserCode {
  let called: UserCodeError | undefined;
  const layers = Object.fromEntries(
    broken.map(({ layer, error }) => [
      layer,
      (): never => {
        called = new CompileError(code.name, error!, error);
        throw called;
      },
    ]),
  );
  const names = broken.map(({ layer }) => layer).join(', ');
  return {
    ...code,
    remarks: [...(code.remarks ?? []), `${names} cannot be loaded; only runs that call it fail`],
    evaluate: () => ({ ...code.evaluate(), ...layers }),
    load: () => ({ ...code.load(), ...layers }),
    rejectUnsupported() {
      const error = called;
      called = undefined;
      if (error !== undefined) throw error;
    },
  };
}
