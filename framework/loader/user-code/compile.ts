/** Bundles and evaluates user code on any platform, which provides esbuild and runs scripts. */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import type { BuildOptions, BuildResult, formatMessages, Message, Plugin } from 'esbuild';
import {
  bundleBody,
  type Body,
  type BundleText,
  type RunScript,
} from '../../nodejs/load/bundle-body.ts';
import { NODE_DEFINES } from '../../nodejs/runtime/global-names.ts';
import { faultlabImportsIn } from './internal/faultlab-imports.ts';
import { UserCodeError } from '../../common/user-code-error.ts';

/**
 * The modules that user code imports from the host instead of bundling them. Each is loaded on
 * first use, and may leave out exports that the importing bundle does not mention.
 */
export type UserModules = Readonly<Record<string, (importer: Importer) => Promise<unknown>>>;

type Importer = Pick<Bundle, 'code' | 'folder'>;

/** A user's file with all of its imports, ready to be evaluated. */
export interface CompiledCode {
  readonly code: string;
  readonly map: string;
  readonly hash: string;
  /** The names that the code uses from Faultlab's modules. */
  readonly faultlabImports: readonly string[];
  /** Describes each input that was not taken literally, such as a file in a legacy encoding. */
  readonly notes: readonly string[];
  /** True if the code runs on simulated Node.js. */
  readonly usesNode?: boolean;
  /** The bundle's name in stack traces. */
  readonly filename: string;
  /** Evaluates the code for the running node, and returns its exports. */
  readonly evaluate: () => Record<string, unknown>;
  /** Evaluates the code for use by all nodes, as a scenario is, and returns its exports. */
  readonly evaluateShared: () => Record<string, unknown>;
}

/** The bundler's output. It is plain data, so that it can be sent to a worker. */
export interface Bundle extends BundleText, Pick<CompiledCode, 'notes'> {
  /** The `faultlab/*` modules that the code imports. */
  readonly imported: readonly string[];
}

type Options = BuildOptions & { absWorkingDir: string; metafile: true; write: false };

/** The maximum number of the bundler's errors that are shown. */
const MAX_ERRORS = 10;

/** Identifies the error for an import of one of Node's modules. */
export const NODE_IMPORT = 'node-import';

/** Matches the imports that {@link UserModules} provides. */
export const HOST_MODULE: RegExp = /^(faultlab(\/|$)|vitest$)/;

/**
 * Returns esbuild's options for code that uses only `env`, without the entry and the plugins.
 * @param folder the folder of the entry
 * @param marksGlobals true to make each use of a global of Node.js visible to `usesNode`
 */
export function bundleOptions(folder: string, marksGlobals: boolean): Options {
  return {
    // Keep paths in the output relative to the file, so that the hash is the same in every
    // checkout.
    absWorkingDir: folder,
    outfile: 'bundle.js',
    bundle: true,
    write: false,
    metafile: true,
    format: 'cjs',
    platform: 'neutral',
    // Choose the same file of a package as Node.js does.
    mainFields: ['main', 'module'],
    conditions: ['node', 'module-sync'],
    loader: { '.TS': 'ts', '.MTS': 'ts', '.JS': 'js', '.MJS': 'js' },
    target: 'es2023',
    // The bundler renames functions and classes, but code may use their names as message types.
    keepNames: true,
    sourcemap: 'external',
    logLevel: 'silent',
    define: marksGlobals ? NODE_DEFINES : {},
  };
}

/**
 * Returns an esbuild plugin that leaves `faultlab/*` imports external, so that they resolve to the
 * running copy, and rejects Node.js modules.
 * @param modules the names of the `faultlab/*` modules
 */
export function resolution(
  modules: readonly string[],
  isBuiltin: (path: string) => boolean,
): Plugin {
  return {
    name: 'faultlab',
    setup({ onResolve }) {
      onResolve({ filter: HOST_MODULE }, ({ path }) =>
        modules.includes(path)
          ? { path, external: true }
          : { errors: [{ text: unknownModule(path, modules) }] },
      );
      onResolve({ filter: /^(node:)?[a-z0-9_/]+$/ }, ({ path }) => {
        if (!path.startsWith('node:') && !isBuiltin(path)) return undefined;
        const why = 'simulated nodes must use their env, not Node.js modules';
        return { errors: [{ detail: NODE_IMPORT, text: `cannot import "${path}": ${why}` }] };
      });
    },
  };
}

/** Extracts the bundle from a build with {@link bundleOptions}. */
export function bundleOf({ outputFiles, metafile }: BuildResult<Options>, folder: string): Bundle {
  const textOf = (ending: string): string =>
    outputFiles.find((output) => output.path.endsWith(ending))?.text ?? '';
  // ES modules run in strict mode, but esbuild's CommonJS output does not say so.
  const hasScripts = Object.values(metafile.inputs).some(({ format }) => format === 'cjs');
  const code = (hasScripts ? '' : '"use strict";') + textOf('.js').replace(/^#!/, '//');
  const own = Object.values(metafile.outputs).flatMap((output) => output.imports);
  const imported = [...new Set(own.map(({ path }) => path))].filter((p) => HOST_MODULE.test(p));
  return { code, map: textOf('.map'), folder, notes: [], imported };
}

/**
 * The compiled function of each bundle. A sweep of a lab loads one bundle for each test, and V8
 * would optimize each new copy from the start. The function has no state, because every evaluation
 * creates the module's variables again.
 */
const bodies = new WeakMap<Bundle, () => Body>();

/**
 * Turns a bundle into code that can be evaluated for each node.
 * @param name the path as the user typed it
 * @param runnerFor returns the function that runs the bundle's script under a file name
 * @param isOwnFile see {@link faultlabImportsIn}
 */
export async function compileBundle(
  bundle: Bundle,
  name: string,
  modules: UserModules,
  runnerFor: (bundle: BundleText, filename: string) => RunScript,
  isOwnFile?: (path: string) => boolean,
): Promise<CompiledCode> {
  const { code, map, notes } = bundle;
  const provided = await importAll(bundle, name, modules);
  const hash = shortHash(code);
  const filename = `bundle-${hash}.js`;
  const body =
    bodies.get(bundle) ??
    bundleBody(bundle, runnerFor(bundle, filename), (toFunction) =>
      toFunction('function (module, exports, require)', code),
    );
  bodies.set(bundle, body);
  const require = (module: string): unknown => provided.get(module);
  const evaluate = (): Record<string, unknown> => {
    const module = { exports: {} as Record<string, unknown> };
    body()(module, module.exports, require);
    return module.exports;
  };
  const faultlabImports = faultlabImportsIn(code, provided, isOwnFile);
  return { code, map, hash, notes, faultlabImports, filename, evaluate, evaluateShared: evaluate };
}

export function shortHash(text: string): string {
  return bytesToHex(sha256(utf8ToBytes(text))).slice(0, 12);
}

export function errorsOf(error: unknown): readonly Message[] {
  return (error as { errors?: Message[] }).errors ?? [];
}

/** Converts the bundler's errors to a UserCodeError. Returns any other error unchanged. */
export async function loadError(
  error: unknown,
  name: string,
  bundler: { readonly formatMessages: typeof formatMessages },
): Promise<unknown> {
  const errors = errorsOf(error);
  if (errors.length === 0) return error;
  const shown = errors.slice(0, MAX_ERRORS).map(withoutAdvice);
  const messages = await bundler.formatMessages(shown, { kind: 'error', terminalWidth: 100 });
  if (errors.length > MAX_ERRORS) messages.push(`and ${errors.length - MAX_ERRORS} more errors`);
  return new UserCodeError(`cannot load ${name}:\n${messages.join('').trim()}`, { cause: error });
}

/** Removes esbuild's advice, which is about esbuild options that the user cannot set. */
function withoutAdvice(message: Message): Message {
  const text = message.text.startsWith('Top-level await')
    ? 'top-level await is not supported here. A file that Faultlab loads must only export ' +
      'functions. To run a program that creates its own world, use node'
    : message.text;
  return { ...message, text, notes: [] };
}

export async function importAll(
  { imported, code, folder }: Importer & Pick<Bundle, 'imported'>,
  name: string,
  modules: UserModules,
): Promise<ReadonlyMap<string, unknown>> {
  const provided = new Map<string, unknown>();
  for (const module of imported) {
    const load = modules[module];
    if (load === undefined) {
      throw new UserCodeError(
        `cannot load ${name}: ${unknownModule(module, Object.keys(modules))}`,
      );
    }
    provided.set(module, await load({ code, folder }));
  }
  return provided;
}

function unknownModule(module: string, modules: readonly string[]): string {
  return `unknown module "${module}"; choose one of ${modules.join(', ')}`;
}
