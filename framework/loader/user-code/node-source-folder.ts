/** Lists the source files of a folder, and their exports. */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { declaredExports, scannedExports, type DeclaredExport } from './declared-exports.ts';
import type { FileExport, SourceFolder } from './layer-files.ts';
import { readSource } from './node-source-text.ts';
import { layerFilesOfCheckout } from './node-checkout.ts';

/** The maximum depth of nested folders that is searched. */
const MAX_DEPTH = 8;

/** Matches hidden files, installed packages, build output and the metadata of archives. */
const IGNORED = /^(?:\..*|node_modules|dist|coverage|__MACOSX)$/;

const SOURCE = /(?<!\.(?:d|test|spec|scenario))\.[cm]?[jt]s$/i;

export function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** Yields the files below a folder that may be part of a solution, in sorted order. */
export function* filesBelow(folder: string, depth: number = MAX_DEPTH): Generator<string> {
  const entries = readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !IGNORED.test(name))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  for (const entry of entries) {
    const path = join(folder, entry.name);
    if (entry.isFile() || (entry.isSymbolicLink() && existsSync(path) && !isFolder(path)))
      yield path;
    else if (entry.isDirectory() && depth > 1) yield* filesBelow(path, depth - 1);
  }
}

/** Returns true for TypeScript or JavaScript that is neither a test nor a compiler's output. */
export function isSourceFile(path: string): boolean {
  const original = path.replace(/js$/, 'ts');
  return SOURCE.test(path) && (original === path || !existsSync(original));
}

/** The exports of the files that this thread has parsed, by their text. */
const parsed = new Map<string, Promise<DeclaredExport[]>>();

/** The size at which {@link parsed} starts again, so that `--watch` does not keep every version. */
const MAX_PARSED = 200;

/** A larger file is generated code, which the bundler could need gigabytes to parse. */
const MAX_PARSED_LENGTH = 2 ** 20;

async function exportsOfFile(file: string): Promise<FileExport[]> {
  const source = readSource(file);
  if (parsed.size > MAX_PARSED) parsed.clear();
  if (source.length > MAX_PARSED_LENGTH)
    parsed.set(source, Promise.resolve(scannedExports(source)));
  const parsing = parsed.getOrInsertComputed(source, () =>
    import('esbuild').then((esbuild) => declaredExports(source, esbuild)),
  );
  return (await parsing).map((one) => ({ ...one, file }));
}

/** Returns the exports of a source file, a checkout's labs, or all sources below a folder. */
export async function exportsBelow(path: string): Promise<FileExport[]> {
  const files =
    layerFilesOfCheckout(path) ??
    (isFolder(path) ? [...filesBelow(path)] : [path]).filter(isSourceFile);
  // A link to a file is not a second definition.
  const distinct = new Map(files.map((file) => [realpathSync(file), file]));
  return (await Promise.all([...distinct.values()].map(exportsOfFile))).flat();
}

/** @param name the folder's path as the user typed it */
export async function readFolder(folder: string, name: string): Promise<SourceFolder> {
  const exports = await exportsBelow(folder);
  return {
    name,
    exports: exports.map((one) => ({ ...one, file: relative(folder, one.file) })),
    pathOf: (file) => join(name, file),
  };
}
