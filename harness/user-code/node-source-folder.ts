/** Finds the files that export layers in a folder, which stands for the union of their exports. */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { declaredExports, type DeclaredExport } from './declared-exports.ts';
import { isTypoOf } from './layer-names.ts';
import { readSource } from './node-source-text.ts';
import { UserCodeError } from './user-code-error.ts';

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

/** Returns the exports of a source file, or of all source files below a folder. */
export function exportsBelow(path: string): (DeclaredExport & { readonly file: string })[] {
  return (isFolder(path) ? [...filesBelow(path)] : [path])
    .filter(isSourceFile)
    .flatMap((file) => declaredExports(readSource(file)).map((one) => ({ ...one, file })));
}

/**
 * Returns the files of a folder that export each of the layers. A layer that no file exports has no
 * entry. A file that only forwards a layer, as an `index.ts` does, counts if no file defines it.
 * @param name the folder's path as the user typed it
 * @throws UserCodeError if the folder has none of the layers
 */
export function filesByLayer(
  folder: string,
  layers: readonly string[],
  name: string,
): Map<string, string[]> {
  const exports = exportsBelow(folder);
  const byLayer = new Map<string, string[]>();
  for (const layer of layers) {
    const all = exports.filter((one) => one.name === layer);
    const defined = all.filter(({ isForwarded }) => !isForwarded);
    const files = (defined.length > 0 ? defined : all).map(({ file }) => file);
    // A link to a file is not a second definition.
    const distinct = new Map(files.map((file) => [realpathSync(file), file]));
    if (files.length > 0) byLayer.set(layer, [...distinct.values()]);
  }
  if (byLayer.size > 0) return byLayer;
  throw new UserCodeError(`${name}: no file in this folder exports ${oneOfLayers(layers)}`);
}

/** @throws UserCodeError if several files export the layer */
export function onlyFile(layer: string, files: readonly string[]): string {
  if (files.length === 1) return files[0]!;
  throw new UserCodeError(
    `${files.map((file) => relative('.', file)).join(' and ')} each export ${layer}. ` +
      'Keep the export in only one of them, or name a file instead of the folder.',
  );
}

/** The maximum number of layers that an error message lists. */
const MAX_LISTED = 20;

/** Lists the layers that a solution can export, for an error message. */
export function oneOfLayers(layers: readonly string[]): string {
  const listed = layers.length > MAX_LISTED ? [...layers.slice(0, MAX_LISTED), '...'] : layers;
  return layers.length === 1 ? layers[0]! : `one of ${listed.join(', ')}`;
}

/** The module from which a bundle is built. */
export interface Entry {
  readonly file: string;
  /** The module's code, if it is generated. `file` then does not exist. */
  readonly source?: string | undefined;
}

/**
 * Returns a module that has all exports of the files in which a folder exports the layers. The
 * folder's other files are not part of it, so their errors do not matter.
 * @throws UserCodeError if the folder has none of the layers, or has one of them twice
 */
export function entryOfFolder(folder: string, layers: readonly string[], name: string): Entry {
  const found = [...filesByLayer(folder, layers, name)];
  const files = [
    ...new Set([
      ...found.map(([layer, all]) => onlyFile(layer, all)),
      // A misspelled export is rejected later, but only if it is part of the module.
      ...filesWithTypos(
        folder,
        layers.filter((layer) => !found.some(([one]) => one === layer)),
      ),
    ]),
  ];
  if (files.length === 1) return { file: files[0]! };
  const specifier = (file: string): string => JSON.stringify(`./${relative(folder, file)}`);
  const lines = [
    ...files.map((file) => `export * from ${specifier(file)};`),
    // `export *` silently omits an ambiguous name, which must not happen to a layer.
    ...found.map(([layer, [file]]) => `export { ${layer} } from ${specifier(file!)};`),
  ];
  return { file: join(folder, '<stdin>'), source: lines.join('\n') };
}

/** Returns the files of a folder that export one of the missing layers under a misspelled name. */
function filesWithTypos(folder: string, missing: readonly string[]): string[] {
  if (missing.length === 0) return [];
  return exportsBelow(folder)
    .filter(({ name }) => missing.some((layer) => isTypoOf(layer, name)))
    .map(({ file }) => file);
}
