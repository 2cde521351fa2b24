/** Runs the Go compiler on a student's module with some files replaced, without writing to it. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { withProgress } from './node-build-progress.ts';
import { noSpaceError, noSpaceLine, rethrowDiskError } from './node-disk-space.ts';
import type { LabModule } from './node-module.ts';
import { goFilesIn } from './node-sources.ts';
import { runGo, WASM_TARGET, type GoVariables } from './node-toolchain.ts';
import { replaceImportPaths } from './imports.ts';

/** Maps absolute paths to the text that the compiler sees there. Undefined hides the file. */
export type Overlay = ReadonlyMap<string, string | undefined>;

/** One invocation of `go build` or `go test -c`. */
export interface OverlayBuild {
  readonly module: LabModule;
  readonly overlay: Overlay;
  /** A folder for the overlay's files. */
  readonly workFolder: string;
  /** The subcommand and its flags, for example `['build', '-o', file]`. */
  readonly command: readonly string[];
  /** The import path of the package to build. */
  readonly target: string;
  readonly variables?: GoVariables;
  /** The words after "compiling" in the progress line. Default: `for the simulator`. */
  readonly purpose?: string;
  /** True to keep the symbols and the real paths of the sources. Default: false. */
  readonly isDebugged?: boolean;
  readonly signal?: AbortSignal;
}

/**
 * Runs a build.
 * @returns undefined if it succeeded, or else Go's messages, with paths relative to the module
 * @throws FileError if a disk is full
 */
export async function buildWithOverlay(build: OverlayBuild): Promise<string | undefined> {
  return await buildWithRetry(build).catch((error: unknown) =>
    rethrowDiskError(build.workFolder, error),
  );
}

async function buildWithRetry(build: OverlayBuild): Promise<string | undefined> {
  const errors = await runBuild(build, true);
  if (errors?.includes('GOPROXY=off') !== true) return errors;
  // Retry without the requirements in go.mod. Go wants every required module to be downloaded, even
  // one that only an unrelated test imports, and most labs import none of them.
  const retried = await runBuild(build, false);
  if (retried?.includes('GOPROXY=off') !== true) return retried;
  return explainMissingPackages(errors, build.module);
}

/**
 * Rewrites Go's errors about a package that is missing from the module itself. Go tries to download
 * such a package, which hides the cause.
 */
function explainMissingPackages(errors: string, { name }: LabModule): string {
  return errors.replace(
    /cannot find module providing package (\S+): .*/g,
    (message, missing: string) =>
      missing.startsWith(`${name}/`)
        ? `cannot import ${missing}: there is no folder ${missing.slice(name.length + 1)}`
        : message,
  );
}

/** Matches a `require` directive of go.mod, with or without parentheses. */
const REQUIRE = /^\s*require\s*(?:\([^)]*\)|.*)/gm;

async function runBuild(build: OverlayBuild, hasRequires: boolean): Promise<string | undefined> {
  const { module, overlay, workFolder, command, target, variables = WASM_TARGET, signal } = build;
  const { root, modFolder = root } = module;
  const copies = copyOverlay(overlay, workFolder);
  const modFile = copyModFiles(module, workFolder);
  if (!hasRequires) writeFileSync(modFile, readFileSync(modFile, 'utf8').replace(REQUIRE, ''));
  if (module.modFolder === undefined) copies.push([path.join(root, 'go.mod'), modFile]);
  const isVendored = existsSync(path.join(modFolder, 'vendor', 'modules.txt'));
  const flags = [...overlayFlags(copies, workFolder), '-modfile', modFile];
  if (build.isDebugged !== true) flags.push('-trimpath', '-ldflags=-s -w');
  flags.push(`-mod=${isVendored ? 'vendor' : 'mod'}`);
  const { purpose = 'for the simulator' } = build;
  const listPackages = async (): Promise<string> =>
    (await runGo(['list', '-deps', '-test', ...flags, target], root, variables)).stdout;
  try {
    // Go cannot delete its own temporary folder if it is killed.
    const all = { ...variables, GOTMPDIR: workFolder };
    const running = runGo([...command, ...flags, target], root, all, signal);
    await withProgress({ purpose, workFolder, listPackages }, running);
    return undefined;
  } catch (error) {
    const { stderr = '', message } = error as { stderr?: string; message: string };
    // A line with a source position is the compiler's, and may quote the user's own text.
    const noSpace = noSpaceLine(stderr.replaceAll(/^.*\.go:\d+:.*/gm, ''));
    if (noSpace !== undefined) {
      // The full disk may be that of Go's build cache instead of the work folder.
      const file = /\b(?:write|open|mkdir) (\/[^:]+):/.exec(noSpace)?.[1];
      throw noSpaceError(file === undefined ? workFolder : path.dirname(file), noSpace);
    }
    return withOriginalPaths(stderr, root, workFolder, copies) || message;
  }
}

/** Writes the texts of an overlay to a folder, and returns each path with that of its copy. */
export function copyOverlay(overlay: Overlay, folder: string): [file: string, copy: string][] {
  return [...overlay].map(([file, text], i) => {
    if (text === undefined) return [file, ''];
    const copy = path.join(folder, `${i}.go`);
    writeFileSync(copy, text);
    return [file, copy];
  });
}

/** Returns the flags with which Go reads the copies instead of the files. */
export function overlayFlags(copies: Iterable<[string, string]>, folder: string): string[] {
  const file = path.join(folder, 'overlay.json');
  writeFileSync(file, JSON.stringify({ Replace: Object.fromEntries(copies) }));
  return ['-overlay', file];
}

/** Copies go.mod and go.sum, because Go may add to them, and returns the copy of go.mod. */
function copyModFiles({ modFolder, name }: LabModule, workFolder: string): string {
  const modFile = path.join(workFolder, 'go.mod');
  // Go compiles a GOPATH layout with the language of version 1.21.
  if (modFolder === undefined) writeFileSync(modFile, `module ${name}\n\ngo 1.21\n`);
  else {
    for (const file of ['go.mod', 'go.sum']) {
      const source = path.join(modFolder, file);
      if (existsSync(source)) writeFileSync(path.join(workFolder, file), readFileSync(source));
    }
  }
  return modFile;
}

/**
 * Replaces the paths of the overlay's temporary copies in compiler messages with the original
 * paths. The compiler prints a relative path if that is shorter.
 */
function withOriginalPaths(
  messages: string,
  root: string,
  workFolder: string,
  copies: readonly (readonly [file: string, copy: string])[],
): string {
  const originals = new Map(copies.map(([file, copy]) => [copy, path.relative(root, file)]));
  return messages
    .trim()
    .replace(/(?<=^|\t| at )(?:\.|\/|\w:\\)[^:\n]*\.go(?=:\d)/gm, (file) => {
      return originals.get(path.resolve(root, file)) ?? file;
    })
    .replaceAll(`${workFolder}${path.sep}`, '')
    .replaceAll('\t', '    ');
}

/**
 * Rewrites the imports of a GOPATH layout, such as `"../labrpc"` and `"labrpc"`, to module paths.
 * @param file the path of the source, relative to the module's root
 */
export function withModuleImports(source: string, file: string, module: LabModule): string {
  const { root, name, modFolder } = module;
  return replaceImportPaths(source, (imported) => {
    if (imported.startsWith('.')) return path.posix.join(name, path.posix.dirname(file), imported);
    const isLocal = modFolder === undefined && goFilesIn(root, imported).length > 0;
    return isLocal ? `${name}/${imported}` : imported;
  });
}
