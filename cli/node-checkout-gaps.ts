/**
 * Finds the differences of another checkout that `--impl` does not run. It takes only the labs'
 * layers and the code that they use. The scenarios call the rest, such as a MapReduce application,
 * in the running Faultlab.
 */
import { existsSync, realpathSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { eachMapping, TraceMap } from '@jridgewell/trace-mapping';
import { build } from 'esbuild';
import { VERSION } from '../framework/common/version.ts';
import { packageFile } from '../framework/common/node-package-file.ts';
import { bundleOf, bundleOptions } from '../framework/loader/user-code/compile.ts';
import { checkoutVersion, LABS } from '../framework/loader/user-code/node-checkout.ts';
import {
  exportsBelow,
  filesBelow,
  isFolder,
  isSourceFile,
} from '../framework/loader/user-code/node-source-folder.ts';
import { readSource } from '../framework/loader/user-code/node-source-text.ts';

/** The folders whose code always comes from the running Faultlab. */
const SHARED = ['scenarios', 'sim', 'porcupine-ts', 'framework', 'tools/go'];

const MAX_LISTED = 20;

const SCOPE = "only the labs' layers, such as makeRaft, are taken from this checkout";

/** Returns the notes about a checkout's version, and about its code that is not taken. */
export async function checkoutNotes(checkout: string): Promise<string[]> {
  const version = checkoutVersion(checkout);
  const note = `this is a checkout of Faultlab ${version}, but the simulator is that of ${VERSION}`;
  return [...(version === VERSION ? [] : [note]), ...(await gapNotes(checkout))];
}

/** Returns a note that names the files whose differences are not taken, if there are any. */
async function gapNotes(checkout: string): Promise<string[]> {
  // An installed package has no sources with which to compare.
  if (!existsSync(packageFile('sim/index.ts'))) return [SCOPE];
  const roots = [checkout, packageFile('.')].map((root) => realpathSync(root));
  const edited = differingFiles(roots, [...LABS, 'systems']);
  // Code that this run does not need may fail to compile. Any edited file may then be left out.
  const untaken = await untakenFiles(roots, edited).catch(() => undefined);
  const files = [...(untaken ?? edited), ...differingFiles(roots, SHARED)];
  if (files.length === 0) return [];
  const rest = files.length > MAX_LISTED ? ` and ${files.length - MAX_LISTED} more` : '';
  const names = files.slice(0, MAX_LISTED).join(', ') + rest;
  const verb = untaken === undefined ? 'may not have been' : 'was not';
  return [`${SCOPE}. These files differ in code that ${verb} taken: ${names}`];
}

async function untakenFiles(roots: readonly string[], files: readonly string[]): Promise<string[]> {
  const [one, other] = await Promise.all(roots.map((root) => codeOutsideLayers(root, files)));
  return files.filter((_, i) => one![i] !== other![i]);
}

/** Compares the sources that both checkouts have. An added file shows in the one that uses it. */
function differingFiles(
  [one = '', other = '']: readonly string[],
  folders: readonly string[],
): string[] {
  return folders
    .map((folder) => join(one, folder))
    .flatMap((folder) => (isFolder(folder) ? [...filesBelow(folder)] : []))
    .filter(isSourceFile)
    .map((file) => relative(one, file).replaceAll(sep, '/'))
    .filter((file) => existsSync(join(other, file)) && textOf(one, file) !== textOf(other, file));
}

function textOf(root: string, file: string): string {
  return readSource(join(root, file)).replaceAll('\r', '');
}

/** Returns each file's lines of code that tree shaking removes from a bundle of the layers. */
async function codeOutsideLayers(root: string, files: readonly string[]): Promise<string[]> {
  if (files.length === 0) return [];
  const layers = (await exportsBelow(root))
    .filter(({ name }) => /^make[A-Z]/.test(name))
    .map(({ name, file }) => `export { ${name} } from ${JSON.stringify(file)};`);
  const imports = files.map((file) => `import ${JSON.stringify(`./${file}`)};`);
  const [used, all] = await Promise.all([
    bundledLines(root, layers, true),
    bundledLines(root, imports, false),
  ]);
  return files.map((file) =>
    textOf(root, file)
      .split('\n')
      .filter((_, i) => all.has(`${file}:${i + 1}`) && !used.has(`${file}:${i + 1}`))
      .join('\n'),
  );
}

/** Returns the lines that contribute code to a bundle, as `file:line`. */
async function bundledLines(
  root: string,
  entry: readonly string[],
  treeShaking: boolean,
): Promise<Set<string>> {
  const built = await build({
    ...bundleOptions(root, false),
    stdin: { contents: entry.join('\n'), resolveDir: root },
    packages: 'external',
    keepNames: false,
    ignoreAnnotations: !treeShaking,
    treeShaking,
  });
  const lines = new Set<string>();
  eachMapping(new TraceMap(bundleOf(built, root).map), ({ source, originalLine }) => {
    lines.add(`${source}:${originalLine}`);
  });
  return lines;
}
