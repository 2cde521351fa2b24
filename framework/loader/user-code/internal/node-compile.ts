/** Bundles and compiles a user's file, with simulated Node.js if the code needs it. */
import { readFileSync, realpathSync } from 'node:fs';
import { builtinModules } from 'node:module';
import { dirname, relative, resolve, sep } from 'node:path';
import type { Plugin } from 'esbuild';
import { buildSources } from '../../../nodejs/load/build-sources.ts';
import { decodeText } from '../../../nodejs/load/decode-text.ts';
import { nodeScriptRunner } from '../../../nodejs/load/bundle-script.ts';
import { waitForBreakpoints } from '../../../nodejs/load/editor-breakpoints.ts';
import { entryOptions } from '../../../nodejs/load/entry-options.ts';
import { usesNode } from '../../../nodejs/runtime/global-names.ts';
import { reportBuildInputs } from '../../../nodejs/runtime/inputs.ts';
import { sourceLocator } from '../../../nodejs/load/source-locator.ts';
import { addBundleSources } from '../../../nodejs/runtime/call-sites.ts';
import type { Edit } from '../../../definitions/define/known-bug.ts';
import { packageFile } from '../../../common/node-package-file.ts';
import {
  bundleOf,
  bundleOptions,
  compileBundle,
  errorsOf,
  importAll,
  loadError,
  NODE_IMPORT,
  HOST_MODULE,
  resolution,
  type Bundle,
  type CompiledCode,
  type UserModules,
} from '../compile.ts';
import { faultlabImportsIn, isInstalledFile } from './faultlab-imports.ts';
import type { Entry } from '../layer-files.ts';
import { UserCodeError } from '../../../common/user-code-error.ts';
import type { Bundle as NodeBundle } from '../../../nodejs/load/bundle.ts';
import { checkoutVersion } from '../node-checkout.ts';
import {
  harnessModules,
  labSources,
  recordedFilesOf,
  rejectSecondSimulator,
  runningHarness,
} from './node-clone-imports.ts';

/** The folders of the package that contain implementations of the labs and systems. */
const OWN_FOLDERS = ['dist', 'examples', 'systems', 'mapreduce', 'kvsrv', 'raft', 'shardkv'];

interface CompileOptions {
  readonly edit: Edit | undefined;
  readonly isStrict: boolean;
  /** True to bundle the labs of the running clone too, instead of importing the built ones. */
  readonly includesLabs?: boolean;
}

/** Matches esbuild's errors that do not occur when code is bundled for Node.js. */
const NEEDS_NODE = /^(Could not resolve|No loader is configured)/;

/**
 * Compiles a file. Code that uses only `env` is bundled without any part of Node.js.
 * @param name the path as the user typed it
 * @throws UserCodeError if the code cannot be compiled
 */
export async function compile(
  entry: Entry,
  name: string,
  named: UserModules,
  options: CompileOptions,
): Promise<CompiledCode> {
  const maySimulate = !options.isStrict && options.edit === undefined;
  // Like the built labs, bundled ones get no simulated Node.js, so their globals must not count.
  const addsLabs = maySimulate && options.includesLabs === true;
  const own = addsLabs ? { ...options, includesLabs: false } : options;
  try {
    const plain = await cachedBundle(entry, named, own, maySimulate).catch((error: unknown) => {
      if (
        maySimulate &&
        errorsOf(error).some(({ detail, text }) => detail === NODE_IMPORT || NEEDS_NODE.test(text))
      )
        return;
      throw error;
    });
    if (plain === undefined || (maySimulate && usesNode(plain.code)))
      return await compileForNode(entry, name, named);
    const whole = addsLabs ? await cachedBundle(entry, named, options, false) : plain;
    return await compilePlain(entry, whole, name, { ...harnessModules(whole.imported), ...named });
  } catch (error) {
    // V8 rejects some code that esbuild accepts, such as very deeply nested expressions.
    if (error instanceof RangeError || error instanceof SyntaxError)
      throw new UserCodeError(`cannot load ${name}: ${error.message}`, { cause: error });
    throw await loadError(error, name, await import('esbuild'));
  }
}

async function compilePlain(
  { file }: Entry,
  plain: Bundle,
  name: string,
  modules: UserModules,
): Promise<CompiledCode> {
  const compiled = await compileBundle(plain, name, modules, nodeScriptRunner, ownFileTest(file));
  waitForBreakpoints();
  const sources = { locate: sourceLocator(plain.map, plain.folder), fileAt: () => undefined };
  const evaluate = (): Record<string, unknown> => {
    addBundleSources(compiled.filename, sources);
    return compiled.evaluate();
  };
  return { ...compiled, evaluate, evaluateShared: evaluate };
}

async function compileForNode(
  { file, source }: Entry,
  name: string,
  modules: UserModules,
): Promise<CompiledCode> {
  // Import the simulated modules lazily, because most runs do not need them.
  const { CompiledBundle } = await import('../../../nodejs/load/compiled-bundle.ts');
  const { bundleFile } = await import('../../../nodejs/load/bundle.ts');
  const key = JSON.stringify([file, source]);
  const built = bundles?.forNode.get(key) ?? bundleFile(file, { source });
  bundles?.forNode.set(key, built);
  rejectSecondSimulator(name, built.files);
  const compiled = new CompiledBundle(built);
  const { code, map, notes, external } = compiled.bundle;
  const imported = external.filter((module) => HOST_MODULE.test(module));
  const provided = await importAll({ imported, code, folder: dirname(file) }, name, modules);
  return {
    code,
    map,
    notes,
    hash: compiled.hash,
    faultlabImports: faultlabImportsIn(code, provided, ownFileTest(file)),
    usesNode: true,
    filename: compiled.filename,
    evaluate: () => compiled.exportsForNode(provided),
    evaluateShared: () => compiled.sharedExports(provided),
  };
}

/** The bundles without and with simulated Node.js, by their entries and options. */
export class BundleCache {
  readonly plain: Map<string, Bundle> = new Map();
  readonly forNode: Map<string, NodeBundle> = new Map();
}

/** The bundles that can be reused. Set only during {@link withBundleCache}. */
let bundles: BundleCache | undefined;

/** Calls `load` with a cache of bundles. The caller must use a new cache after an edit. */
export async function withBundleCache<T>(cache: BundleCache, load: () => Promise<T>): Promise<T> {
  bundles = cache;
  try {
    return await load();
  } finally {
    bundles = undefined;
  }
}

const cachedBundle: typeof bundle = async (entry, modules, options, marksGlobals) => {
  const key = JSON.stringify([entry, options.edit, options.includesLabs, marksGlobals]);
  const built = bundles?.plain.get(key) ?? (await bundle(entry, modules, options, marksGlobals));
  bundles?.plain.set(key, built);
  return built;
};

/** @param marksGlobals true to make each use of a global of Node.js visible to `usesNode` */
async function bundle(
  { file, source }: Entry,
  modules: UserModules,
  { edit, includesLabs = false }: CompileOptions,
  marksGlobals: boolean,
): Promise<Bundle> {
  const folder = dirname(file);
  // Import esbuild lazily. Loading it takes as long as a short run, and most runs do not need it.
  const built = await buildSources(
    await import('esbuild'),
    {
      ...entryOptions(file, source),
      ...bundleOptions(folder, marksGlobals),
      plugins: [
        ...(includesLabs ? [labSources] : []),
        resolution(Object.keys(modules), (path) => builtinModules.includes(path)),
        runningCore(folder, includesLabs),
        runningHarness,
        ...(edit === undefined ? [] : [editing(file, edit)]),
      ],
    },
    (bytes) => decodeText(bytes, 'source'),
  ).catch((error: unknown) => {
    reportBuildInputs(folder, { errors: errorsOf(error) });
    throw error;
  });
  reportBuildInputs(folder, { metafile: built.metafile });
  const recordedFiles = recordedFilesOf(Object.keys(built.metafile.inputs), folder);
  return { ...bundleOf(built, folder), notes: built.notes, recordedFiles };
}

/**
 * Returns a function that recognizes Faultlab's own files by their path in a bundle. An import of
 * such a file can follow a link, so its path need not contain `node_modules`.
 */
function ownFileTest(entry: string): (path: string) => boolean {
  const root = realpathSync(packageFile('.'));
  const folder = realpathSync(dirname(entry));
  const topFolderOf = (file: string): string => relative(root, file).split(sep)[0]!;
  return (path) => {
    const top = topFolderOf(resolve(folder, path));
    // A user may grade the examples themselves, or keep a project in a clone of Faultlab.
    return isInstalledFile(path) || (OWN_FOLDERS.includes(top) && top !== topFolderOf(folder));
  };
}

/**
 * Resolves an import such as `../sim/index.ts` to the running module, as if it were `faultlab/sim`.
 * The labs' own folders import each other in that way, and a second simulator would not work.
 * Another checkout keeps its own labs, and shares only the simulator.
 * @param folder the folder of the entry, whose own index is bundled
 */
function runningCore(folder: string, includesLabs: boolean): Plugin {
  const filter = /\/(sim|raft|kvsrv|mapreduce|shardkv)\/(?:index|public)\.ts$/;
  return {
    name: 'running-core',
    setup({ onResolve }) {
      onResolve({ filter }, ({ path, resolveDir, kind }) => {
        const name = filter.exec(path)![1]!;
        if (includesLabs && name !== 'sim') return undefined;
        const own = resolve(realpathSync(packageFile('.')), name);
        const imported = dirname(resolve(resolveDir, path));
        const isOwn =
          imported === own || (name === 'sim' && checkoutVersion(dirname(imported)) !== undefined);
        const isNamed = kind === 'entry-point' || realpathSync(folder) === own;
        return isOwn && !isNamed ? { path: `faultlab/${name}`, external: true } : undefined;
      });
    },
  };
}

function editing(file: string, edit: Edit): Plugin {
  return {
    name: 'edit',
    setup({ onLoad }) {
      onLoad({ filter: /\.[cm]?[jt]s$/ }, ({ path }) => {
        if (path !== file) return undefined;
        let contents = readFileSync(path, 'utf8');
        for (const { find, replace } of [edit, ...(edit.further ?? [])]) {
          const parts = contents.split(find);
          if (parts.length !== 2) {
            throw new UserCodeError(
              `${file}: cannot apply the bug's edit: "${find.trim()}" occurs ` +
                `${parts.length - 1} times instead of once`,
            );
          }
          contents = parts.join(replace);
        }
        return { contents, loader: 'ts' };
      });
    },
  };
}
