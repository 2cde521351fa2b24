/** Finds the files that export layers in a folder, which stands for the union of their exports. */
import { shortHash } from './compile.ts';
import type { DeclaredExport } from './declared-exports.ts';
import { isTypoOf } from './internal/layer-names.ts';
import { UserCodeError } from '../../common/user-code-error.ts';
import type { CodeInfo, LayerSource } from './code-info.ts';

/** An export, with the path of its file relative to the folder. */
export interface FileExport extends DeclaredExport {
  readonly file: string;
}

/** A folder of the user's source files. */
export interface SourceFolder {
  /** The folder's path as the user typed it. */
  readonly name: string;
  readonly exports: readonly FileExport[];
  /** Converts the `file` of an export to the path that messages show. */
  pathOf(file: string): string;
}

/** Describes a file, or returns why it cannot be loaded. */
export type InspectFile = (path: string) => Promise<CodeInfo | string>;

/**
 * Replaces the possible exports of a folder with the real ones, by loading their files. If all
 * layers are declared, only the files that mention one are loaded.
 */
export async function withLoadedExports(
  folder: SourceFolder,
  layers: readonly string[],
  inspectFile: InspectFile,
): Promise<SourceFolder> {
  const possible = folder.exports.filter(({ isPossible }) => isPossible);
  const declared = folder.exports.filter(({ isPossible }) => !isPossible);
  const isComplete = layers.every((layer) => declared.some(({ name }) => name === layer));
  const wanted = possible.filter(({ name }) => !isComplete || layers.includes(name));
  const exports = [...declared];
  const imports = new Map<string, readonly string[]>();
  for (const [file, own] of Map.groupBy(wanted, (one) => one.file)) {
    const info = await inspectFile(folder.pathOf(file));
    const isLoaded = typeof info === 'object';
    // A file that does not load is blamed for a layer that it mentions, if no other file has it.
    const names = isLoaded ? info.exported : layers.filter((n) => own.some((e) => e.name === n));
    const isForwarded = !isLoaded || own[0]!.isForwarded;
    exports.push(...names.map((name) => ({ name, file, isForwarded })));
    if (isLoaded && !isForwarded) imports.set(file, info.imported ?? []);
  }
  const requires = (outer: string, inner: string): boolean =>
    imports.get(outer)?.some((path) => endsWith(path, inner)) === true;
  // If one CommonJS file requires another with the same export, it forwards or wraps that export.
  const isInner = ({ name, file }: FileExport): boolean =>
    exports.some(
      (one) => one.name === name && requires(one.file, file) && !requires(file, one.file),
    );
  return { ...folder, exports: exports.filter((one) => !isInner(one)) };
}

/** Compares only the end of a path, because a folder can have several names. */
function endsWith(path: string, file: string): boolean {
  return `/${path}`.replaceAll('\\', '/').endsWith(`/${file}`.replaceAll('\\', '/'));
}

/**
 * Returns the files of a folder that export each of the layers. A layer that no file exports has no
 * entry. A file that only forwards a layer, as an `index.ts` does, counts if no file defines it.
 * @throws UserCodeError if the folder has none of the layers
 */
function filesByLayer(folder: SourceFolder, layers: readonly string[]): Map<string, string[]> {
  const byLayer = new Map<string, string[]>();
  for (const layer of layers) {
    const all = folder.exports.filter(({ name }) => name === layer);
    const defined = all.filter(({ isForwarded }) => !isForwarded);
    const files = new Set((defined.length > 0 ? defined : all).map(({ file }) => file));
    if (files.size > 0) byLayer.set(layer, [...files]);
  }
  if (byLayer.size > 0) return byLayer;
  throw new UserCodeError(`${folder.name}: no file in this folder exports ${oneOfLayers(layers)}`);
}

/** @throws UserCodeError if several files export the layer */
function onlyFile(folder: SourceFolder, layer: string, files: readonly string[]): string {
  if (files.length === 1) return files[0]!;
  throw new UserCodeError(duplicateText(folder, layer, files));
}

function duplicateText(folder: SourceFolder, layer: string, files: readonly string[]): string {
  return (
    `${files.map(folder.pathOf).join(' and ')} each export ${layer}. ` +
    'Keep the export in only one of them.'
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
 * @param folder a result of {@link withLoadedExports}
 * @throws UserCodeError if the folder has none of the layers, or has one of them twice
 */
export function entryOfFolder(folder: SourceFolder, layers: readonly string[]): Entry {
  const found = filesByLayer(folder, layers);
  const missing = layers.filter((layer) => !found.has(layer));
  // A misspelled export is rejected later, but only if it is part of the module.
  const typos = folder.exports.filter(({ name }) => missing.some((layer) => isTypoOf(layer, name)));
  const files = new Set([
    ...[...found].map(([layer, all]) => onlyFile(folder, layer, all)),
    ...typos.map(({ file }) => file),
  ]);
  if (files.size === 1) return { file: [...files][0]! };
  const specifier = (file: string): string => JSON.stringify(`./${file}`);
  const lines = [
    ...[...files].map((file) => `export * from ${specifier(file)};`),
    // `export *` silently omits an ambiguous name, which must not happen to a layer.
    ...[...found].map(([layer, [file]]) => `export { ${layer} } from ${specifier(file!)};`),
  ];
  return { file: '<stdin>', source: lines.join('\n') };
}

/**
 * Describes a folder. Loads each file on its own, so that an error in one lab does not affect the
 * others.
 * @throws UserCodeError if no file can be loaded
 */
export async function inspectFolder(
  folder: SourceFolder,
  layers: readonly string[],
  inspectFile: InspectFile,
): Promise<CodeInfo> {
  const inspected = new Map<string, CodeInfo | string>();
  const inspectOnce: InspectFile = async (file) => {
    if (!inspected.has(file)) inspected.set(file, await inspectFile(file));
    return inspected.get(file)!;
  };
  const loaded = await withLoadedExports(folder, layers, inspectOnce);
  const sources: LayerSource[] = [];
  for (const [layer, files] of filesByLayer(loaded, layers)) {
    const file = folder.pathOf(files[0]!);
    const info = files.length > 1 ? duplicateText(folder, layer, files) : await inspectOnce(file);
    if (typeof info === 'object') sources.push(...info.sources!.filter((s) => s.layer === layer));
    else sources.push({ layer, file, hash: shortHash(info), imports: [], error: info });
  }
  const files = new Set(sources.map(({ file }) => file));
  const infos = [...files]
    .map((file) => inspected.get(file))
    .filter((one) => typeof one === 'object');
  if (infos.length === 0) throw new UserCodeError(sources[0]!.error!);
  return {
    hash: shortHash(sources.map(({ hash }) => hash).join()),
    exported: [
      ...new Set([...sources.map(({ layer }) => layer), ...infos.flatMap((one) => one.exported)]),
    ],
    variables: infos.flatMap(({ variables }) => variables),
    sources,
  };
}
