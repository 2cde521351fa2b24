/** Finds the files that export layers in a folder, which stands for the union of their exports. */
import type { CodeInfo, LayerSource } from '../run/job.ts';
import { shortHash } from './compile.ts';
import type { DeclaredExport } from './declared-exports.ts';
import { isTypoOf } from './layer-names.ts';
import { UserCodeError } from './user-code-error.ts';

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
    'Keep the export in only one of them, or name a file instead of the folder.'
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
 * @param inspectFile describes a file, or returns why it cannot be loaded
 * @throws UserCodeError if no file can be loaded
 */
export async function inspectFolder(
  folder: SourceFolder,
  layers: readonly string[],
  inspectFile: (path: string) => Promise<CodeInfo | string>,
): Promise<CodeInfo> {
  const inspected = new Map<string, CodeInfo | string>();
  const inspectLayer = async (layer: string, files: string[]): Promise<CodeInfo | string> => {
    if (files.length > 1) return duplicateText(folder, layer, files);
    const file = folder.pathOf(files[0]!);
    if (!inspected.has(file)) inspected.set(file, await inspectFile(file));
    return inspected.get(file)!;
  };
  const sources: LayerSource[] = [];
  for (const [layer, files] of filesByLayer(folder, layers)) {
    const info = await inspectLayer(layer, files);
    const file = folder.pathOf(files[0]!);
    if (typeof info === 'object') sources.push(...info.sources!.filter((s) => s.layer === layer));
    else sources.push({ layer, file, hash: shortHash(info), imports: [], error: info });
  }
  const infos = [...inspected.values()].filter((info) => typeof info === 'object');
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
