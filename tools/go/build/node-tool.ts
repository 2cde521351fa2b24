/** Compiles Faultlab's own Go programs, which analyze a solution, on their first use. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { withProgress } from './node-build-progress.ts';
import { cacheFolder, cachedFolder, hashOf } from './node-cache.ts';
import { copyOverlay, overlayFlags, type Overlay } from './node-overlay-build.ts';
import { NATIVE_TARGET, runGo, type Toolchain } from './node-toolchain.ts';

/** A version of Go's library that a native build compiles, and the flags of that build. */
export interface CompiledLibrary {
  readonly overlay: Overlay;
  readonly flags: readonly string[];
}

export interface ToolBuild {
  readonly toolchain: Toolchain;
  /** Saves compiling Go's library a second time. Default: the library as it is installed. */
  readonly library?: CompiledLibrary | undefined;
  readonly signal?: AbortSignal;
}

const PROGRAM_FILE = 'tool.exe';

/** Returns the environment of a tool. A seed would turn on the scheduler in a patched library. */
export function toolEnvironment(): NodeJS.ProcessEnv {
  return { ...process.env, FAULTLAB_SEED: undefined };
}

/**
 * Returns the path of a compiled tool.
 * @param folder the tool's sources, relative to the root of the package
 * @param purpose the words after "compiling" in the progress line
 */
export async function buildTool(
  folder: string,
  purpose: string,
  { toolchain, library = { overlay: new Map(), flags: [] }, signal }: ToolBuild,
): Promise<string> {
  const source = packageFile(folder);
  const files = readdirSync(source).toSorted();
  const texts = files.map((file) => readFileSync(path.join(source, file), 'utf8'));
  const name = hashOf([toolchain.version, toolchain.architecture, PROGRAM_FILE, ...texts]);
  const cached = path.join(cacheFolder(), name);
  const program = path.join(cached, PROGRAM_FILE);
  // A cleaner of temporary files may have deleted the program and left its folder.
  if (existsSync(cached) && !existsSync(program)) rmSync(cached, { recursive: true, force: true });
  await cachedFolder(name, async (output) => {
    const workFolder = path.join(output, 'work');
    mkdirSync(workFolder);
    const overlay = overlayFlags(copyOverlay(library.overlay, workFolder), workFolder);
    const flags = [...overlay, ...library.flags, '-ldflags=-s -w', '-trimpath'];
    const variables = {
      ...NATIVE_TARGET,
      GOARCH: toolchain.architecture,
      GO111MODULE: 'off',
      GOTMPDIR: workFolder,
    };
    const go = async (...command: string[]): Promise<string> =>
      (await runGo([...command, ...flags, ...files], source, variables, signal)).stdout;
    await withProgress(
      { purpose, workFolder, listPackages: () => go('list', '-deps') },
      go('build', '-o', path.join(output, PROGRAM_FILE)),
    );
    rmSync(workFolder, { recursive: true });
    return true;
  });
  return program;
}
