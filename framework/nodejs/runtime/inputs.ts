/**
 * Connects the code that reads a user's files with the code that watches them. Both may be anywhere
 * in a thread. A worker forwards its inputs to the main thread, which forwards edits to the worker.
 */
import { channel, subscribe, unsubscribe } from 'node:diagnostics_channel';
import { dirname, join, resolve } from 'node:path';
import type { Message, Metafile } from 'esbuild';

const inputs = channel('faultlab:inputs');
const edits = channel('faultlab:edits');
const imports = channel('faultlab:imports');

/** An import in a user's code, with absolute paths. */
export interface BundledImport {
  readonly importer: string;
  readonly specifier: string;
  /** Undefined if the bundler could not resolve the import. */
  readonly file: string | undefined;
}

/** Calls `listener` with each import of each build, until the returned function is called. */
export function onImports(listener: (found: BundledImport) => void): () => void {
  const forward = (found: unknown): void => listener(found as BundledImport);
  subscribe(imports.name, forward);
  return () => unsubscribe(imports.name, forward);
}

/** Reports that the results depend on these absolute paths, which need not exist. */
export function reportInputs(paths: readonly string[]): void {
  inputs.publish(paths);
}

/** Calls `listener` with the paths of each report, until the returned function is called. */
export function onInputs(listener: (paths: readonly string[]) => void): () => void {
  const forward = (paths: unknown): void => listener(paths as readonly string[]);
  subscribe(inputs.name, forward);
  return () => unsubscribe(inputs.name, forward);
}

/** Reports that an input has changed. */
export function reportEdit(): void {
  edits.publish(undefined);
}

/** Calls `listener` after each edit. Every cache of a user's code must be cleared in this way. */
export function onEdit(listener: () => void): void {
  subscribe(edits.name, listener);
}

/**
 * Reports the inputs of one of esbuild's builds. A failed build has no list of inputs, so this
 * function reports the files that its errors mention, and those that would resolve an import.
 * @param folder the build's working directory
 */
export function reportBuildInputs(
  folder: string,
  { metafile, errors = [] }: { metafile?: Metafile | undefined; errors?: readonly Message[] },
): void {
  const sources = [...Object.keys(metafile?.inputs ?? {}), ...errors.flatMap(filesOfError)];
  const settings = ancestors(folder).flatMap((parent) =>
    ['tsconfig.json', 'package.json', 'package-lock.json'].map((name) => join(parent, name)),
  );
  reportInputs([...sources.map((file) => resolve(folder, file)), ...settings]);
  if (imports.hasSubscribers) reportImports(folder, metafile, errors);
}

function reportImports(
  folder: string,
  metafile: Metafile | undefined,
  errors: readonly Message[],
): void {
  const report = (importer: string, specifier: string, file?: string): void =>
    imports.publish({
      importer: resolve(folder, importer),
      specifier,
      file: file && resolve(folder, file),
    } satisfies BundledImport);
  for (const [importer, input] of Object.entries(metafile?.inputs ?? {})) {
    // Test runners leave `require` to Node.js.
    for (const { original, path, kind, external } of input.imports)
      if (original && !external && kind !== 'require-call') report(importer, original, path);
  }
  for (const { text, location } of errors) {
    const [, specifier] = /^Could not resolve "(.*)"$/.exec(text) ?? [];
    if (specifier !== undefined && location !== null) report(location.file, specifier);
  }
}

const ENDINGS = ['', '.ts', '.tsx', '.js', '.jsx', '.json', '/index.ts', '/index.js'];

function filesOfError({ text, location }: Message): string[] {
  if (location === null) return [];
  const [, exporter] = /^No matching export in "(.*?)"/.exec(text) ?? [];
  if (exporter !== undefined) return [location.file, exporter];
  const [, missing] = /^Could not resolve "(\..*)"$/.exec(text) ?? [];
  if (missing === undefined) return [location.file];
  return [location.file, ...importCandidates(join(dirname(location.file), missing))];
}

/** Returns the files that an import of this path may refer to. */
export function importCandidates(path: string): string[] {
  return [path.replace(/js$/, 'ts'), ...ENDINGS.map((ending) => path + ending)];
}

function ancestors(folder: string): string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestors(dirname(folder))];
}
