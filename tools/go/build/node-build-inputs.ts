/**
 * Finds the local files that a Go build reads, for the code hash, both caches and `--watch`. It
 * follows imports itself, so that a build that is in the cache needs no call of `go list`.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { importsIn } from './imports.ts';
import { filesOf, sourcesOf, type LabModule } from './node-module.ts';
import { goFilesBelow, goFilesIn } from './node-sources.ts';
import { reportInputs } from '../../../framework/loader/user-code/node-inputs.ts';

const MODULE_FILES = ['go.mod', 'go.sum'];

/** The text that the compiler sees in place of the disk's, by absolute path. */
type Replacements = ReadonlyMap<string, string>;

/**
 * Hashes all source files that a build of the module can read. The hash does not depend on the
 * module's location or on the toolchain.
 */
export function hashSources(module: LabModule): string {
  const hash = createHash('sha256');
  for (const [name, file] of inputsOf(module, sourcesOf(module))) {
    if (existsSync(file)) hash.update(`${name}\0`).update(readFileSync(file)).update('\0');
  }
  return hash.digest('hex').slice(0, 12);
}

/**
 * Returns a function that is true once an input of the module's builds has been saved, added or
 * removed, even if the edit was undone. The compiler reads the files later than Faultlab hashes
 * them, so the output of a build during which that happens must not be cached.
 */
export function trackEdits(module: LabModule): () => boolean {
  const listed = filesOf(module);
  const inputs = inputsOf(module, listed);
  const timestamps = (): string =>
    inputs.map(([, file]) => statSync(file, { throwIfNoEntry: false })?.ctimeMs).join();
  const before = timestamps();
  return () => timestamps() !== before || filesOf(module).join() !== listed.join();
}

/** Returns the names and absolute paths of some Go files, and of the other inputs of a build. */
function inputsOf(module: LabModule, listed: readonly string[]): [name: string, file: string][] {
  const { root, modFolder = root } = module;
  const sources = [...listed, ...unlistedSources(module, listed)];
  const embedded = sources.flatMap((file) => embeddedFiles(root, file));
  const located = (folder: string, names: readonly string[]): [string, string][] =>
    names.map((name) => [name, path.resolve(folder, name)]);
  const inputs = [...located(modFolder, MODULE_FILES), ...located(root, [...sources, ...embedded])];
  reportInputs(inputs.map(([, file]) => file));
  return inputs;
}

/**
 * Lists the local Go files that the labs depend on although {@link filesOf} leaves them out. They
 * are outside the root, behind a symbolic link, or in a folder whose name starts with `_`.
 * @param listed the files whose imports are followed. All paths are relative to the root
 */
function unlistedSources(module: LabModule, listed: readonly string[]): string[] {
  const { root } = module;
  const imported = importedSources(
    module,
    listed.map((file) => path.join(root, file)),
  );
  const known = new Set(filesOf(module).map((file) => path.join(root, file)));
  return [...imported, ...localModuleSources(module)]
    .filter((file) => !known.has(file))
    .map((file) => path.relative(root, file).replaceAll(path.sep, '/'))
    .toSorted();
}

/** Lists the Go files of the modules that are vendored, or that go.mod replaces with a folder. */
function localModuleSources(module: LabModule): string[] {
  const { root, modFolder = root } = module;
  const goMod = textOf(path.join(modFolder, 'go.mod'));
  const replaced = [...goMod.matchAll(/=>\s*(?:"([./][^"]*)|([./]\S*))/g)].map(
    ([, quoted, plain]) => quoted ?? plain!,
  );
  return [...replaced, 'vendor'].flatMap((folder) => {
    const absolute = path.resolve(modFolder, folder);
    return goFilesBelow(absolute).map((file) => path.join(absolute, file));
  });
}

/**
 * Returns go.mod, go.sum and the Go files that one package or program is built from, with the text
 * of each by its absolute path.
 * @param target the folder of a package, whose tests are included, or the file of a program
 * @param overlay the text that replaces or adds files. Like `target`, paths start at the root
 */
export function targetInputs(
  module: LabModule,
  target: string,
  overlay: ReadonlyMap<string, string>,
): Map<string, string> {
  const { root, modFolder = root } = module;
  const texts = new Map([...overlay].map(([file, text]) => [path.join(root, file), text]));
  const start = path.join(root, target);
  const own = texts.has(start) ? [start] : packageFiles(start, texts);
  const files = [
    ...importedSources(module, [...own, ...localModuleSources(module)], texts),
    ...MODULE_FILES.map((name) => path.join(modFolder, name)),
  ];
  return new Map(files.map((file) => [file, texts.get(file) ?? textOf(file)]));
}

function packageFiles(folder: string, texts: Replacements): string[] {
  return [
    ...goFilesIn(folder, '').map((name) => path.join(folder, name)),
    ...[...texts.keys()].filter((file) => path.dirname(file) === folder),
  ];
}

/**
 * Lists the given files and those of the packages that they import from their own Go module,
 * directly or indirectly. It follows imports instead of listing the folder of go.mod, which may
 * contain much else. All paths are absolute.
 */
function importedSources(
  module: LabModule,
  given: readonly string[],
  texts: Replacements = new Map(),
): string[] {
  // Iterating over a Set also visits the elements that are added during the loop.
  const files = new Set(given);
  const visited = new Set<string>();
  for (const file of files) {
    const text = texts.get(file) ?? textOf(file);
    // Imports precede all functions, which would take much longer to scan.
    const end = text.indexOf('\nfunc ', text.lastIndexOf('import'));
    for (const imported of importsIn(end === -1 ? text : text.slice(0, end))) {
      const folder = localFolder(module, file, imported.path);
      if (folder === undefined || visited.has(folder)) continue;
      visited.add(folder);
      for (const source of packageFiles(folder, texts)) {
        if (!source.endsWith('_test.go')) files.add(source);
      }
    }
  }
  return [...files];
}

/** Returns the folder of a package that a file imports, or undefined if it is in another module. */
function localFolder(module: LabModule, file: string, imported: string): string | undefined {
  const { root, name, modFolder = root } = module;
  if (imported.startsWith('.')) return path.join(path.dirname(file), imported);
  const folder = path.join(root, path.posix.relative(`/${name}`, `/${imported}`));
  if (!path.relative(modFolder, folder).startsWith('..')) return folder;
  return module.modFolder === undefined ? path.join(root, imported) : undefined;
}

/** Lists the files that a Go file may embed. Only the first segment of a pattern is matched. */
function embeddedFiles(root: string, file: string): string[] {
  const lines = textOf(path.join(root, file)).match(/\/\/go:embed[ \t].*/g) ?? [];
  const patterns = lines
    .flatMap((line) => line.match(/"[^"]+"|`[^`]+`|\S+/g)!.slice(1))
    .flatMap((pattern) => /^["`]?(?:all:)?([^/"`]+)/.exec(pattern)?.[1] ?? []);
  if (patterns.length === 0) return [];
  // Comparing the text around the wildcards may match too many files, but never too few.
  const literals = patterns.map((pattern) => pattern.split(/[*?[\]\\]/));
  const matches = (name: string): boolean =>
    literals.some((parts) => name.startsWith(parts[0]!) && name.endsWith(parts.at(-1)!));
  const below = (folder: string, isWanted: (name: string) => boolean): string[] =>
    readdirSync(path.join(root, folder), { withFileTypes: true })
      .filter((entry) => isWanted(entry.name) && (entry.isFile() || entry.isDirectory()))
      .flatMap((entry) => {
        const name = path.posix.join(folder, entry.name);
        return entry.isFile() ? [name] : below(name, () => true);
      });
  return below(path.posix.dirname(file), matches).toSorted();
}

/** Returns the content of a file, or an empty string if the file does not exist. */
function textOf(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}
