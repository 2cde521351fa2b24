/** Bundles and compiles a user's file, with simulated Node.js if the code needs it. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { builtinModules } from 'node:module';
import { dirname, resolve } from 'node:path';
import type { Message, Plugin } from 'esbuild';
import { buildSources } from '../../nodejs/load/build-sources.ts';
import { bundleBody, type BundleText } from '../../nodejs/load/bundle-script.ts';
import { NODE_DEFINES, usesNode } from '../../nodejs/load/global-names.ts';
import { addBundleSources } from '../../nodejs/runtime/call-sites.ts';
import { sourceLocator } from '../../nodejs/load/source-locator.ts';
import type { Edit } from '../define/known-bug.ts';
import { UserCodeError } from './user-code-error.ts';
import { entryOptions } from '../../nodejs/load/entry-options.ts';
import { faultlabImportsIn } from './faultlab-imports.ts';
import type { Entry } from './node-source-folder.ts';
import { reportBuildInputs } from '../../nodejs/load/inputs.ts';

/** The `faultlab/*` modules that user code may import. Each is loaded on first use. */
export type UserModules = Readonly<Record<string, () => Promise<unknown>>>;

/** A user's file with all of its imports, ready to be evaluated. */
export interface CompiledCode {
  readonly code: string;
  readonly map: string;
  readonly hash: string;
  /** The names that the code uses from Faultlab's modules. */
  readonly faultlabImports: readonly string[];
  /** Describes each input that was not taken literally, such as a file in a legacy encoding. */
  readonly notes: readonly string[];
  /** The bundle's name in stack traces. */
  readonly filename: string;
  /** Evaluates the code for the running node, and returns its exports. */
  readonly evaluate: () => Record<string, unknown>;
  /** Evaluates the code for use by all nodes, as a scenario is, and returns its exports. */
  readonly evaluateShared: () => Record<string, unknown>;
}

interface CompileOptions {
  readonly edit: Edit | undefined;
  readonly isStrict: boolean;
}

/** The maximum number of the bundler's errors that are shown. */
const MAX_ERRORS = 10;

/** Identifies the error for an import of one of Node's modules. */
const NODE_IMPORT = 'node-import';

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
  modules: UserModules,
  { edit, isStrict }: CompileOptions,
): Promise<CompiledCode> {
  const { file } = entry;
  const maySimulate = !isStrict && edit === undefined;
  try {
    const plain = await bundle(entry, modules, edit, maySimulate).catch((error: unknown) => {
      if (
        maySimulate &&
        errorsOf(error).some(({ detail, text }) => detail === NODE_IMPORT || NEEDS_NODE.test(text))
      )
        return;
      throw error;
    });
    return plain === undefined || (maySimulate && usesNode(plain.code))
      ? await compileForNode(entry, name, modules)
      : compilePlain(
          { ...plain, folder: dirname(file) },
          await importAll(plain.imported, name, modules),
        );
  } catch (error) {
    const errors = errorsOf(error);
    // V8 rejects some code that esbuild accepts, such as very deeply nested expressions.
    if (error instanceof RangeError || error instanceof SyntaxError)
      throw new UserCodeError(`cannot load ${name}: ${error.message}`, { cause: error });
    if (errors.length === 0) throw error;
    const { formatMessages } = await import('esbuild');
    const shown = errors.slice(0, MAX_ERRORS).map(withoutAdvice);
    const messages = await formatMessages(shown, { kind: 'error', terminalWidth: 100 });
    if (errors.length > MAX_ERRORS) messages.push(`and ${errors.length - MAX_ERRORS} more errors`);
    const text = messages.join('').trim();
    throw new UserCodeError(`cannot load ${name}:\n${text}`, { cause: error });
  }
}

function errorsOf(error: unknown): readonly Message[] {
  return (error as { errors?: Message[] }).errors ?? [];
}

async function importAll(
  imported: Iterable<string>,
  name: string,
  modules: UserModules,
): Promise<ReadonlyMap<string, unknown>> {
  const provided = new Map<string, unknown>();
  for (const module of imported) {
    const load = modules[module];
    if (load === undefined) {
      throw new UserCodeError(`cannot load ${name}: ${unknownModule(module, modules)}`);
    }
    provided.set(module, await load());
  }
  return provided;
}

function unknownModule(module: string, modules: UserModules): string {
  return `unknown module "${module}"; choose one of ${Object.keys(modules).join(', ')}`;
}

function compilePlain(
  text: BundleText & Pick<CompiledCode, 'notes'>,
  provided: ReadonlyMap<string, unknown>,
): CompiledCode {
  const { code, map, notes } = text;
  const hash = createHash('sha256').update(code).digest('hex').slice(0, 12);
  const filename = `bundle-${hash}.js`;
  const body = bundleBody(text, filename, (inner, run) => {
    return run(`(function (module, exports, require) {${inner}\n})`) as (
      ...args: unknown[]
    ) => void;
  });
  const sources = { locate: sourceLocator(map, text.folder), fileAt: () => undefined };
  const require = (name: string): unknown => provided.get(name);
  const evaluate = (): Record<string, unknown> => {
    addBundleSources(filename, sources);
    const module = { exports: {} as Record<string, unknown> };
    body()(module, module.exports, require);
    return module.exports;
  };
  const faultlabImports = faultlabImportsIn(code, provided);
  return { code, map, hash, notes, faultlabImports, filename, evaluate, evaluateShared: evaluate };
}

async function compileForNode(
  { file, source }: Entry,
  name: string,
  modules: UserModules,
): Promise<CompiledCode> {
  // Import the simulated modules lazily, because most runs do not need them.
  const { CompiledBundle } = await import('../../nodejs/load/compiled-bundle.ts');
  const { bundleFile } = await import('../../nodejs/load/bundle.ts');
  const compiled = new CompiledBundle(bundleFile(file, { source }));
  const { code, map, notes, external } = compiled.bundle;
  const imported = external.filter((module) => OWN_MODULE.test(module));
  const provided = await importAll(imported, name, modules);
  return {
    code,
    map,
    notes,
    hash: compiled.hash,
    faultlabImports: faultlabImportsIn(code, provided),
    filename: compiled.filename,
    evaluate: () => compiled.exportsForNode(provided),
    evaluateShared: () => compiled.sharedExports(provided),
  };
}

const OWN_MODULE = /^faultlab(\/|$)/;

/** @param marksGlobals true to make each use of a global of Node.js visible to `usesNode` */
async function bundle(
  { file, source }: Entry,
  modules: UserModules,
  edit: Edit | undefined,
  marksGlobals: boolean,
): Promise<Pick<CompiledCode, 'code' | 'map' | 'notes'> & { imported: ReadonlySet<string> }> {
  const imported = new Set<string>();
  // Import esbuild lazily. Loading it takes as long as a short run, and most runs do not need it.
  const { outputFiles, metafile, notes } = await buildSources(await import('esbuild'), {
    ...entryOptions(file, source),
    // Keep paths in the output relative to the file, so that the hash is the same in every
    // checkout.
    absWorkingDir: dirname(file),
    outfile: resolve(dirname(file), 'bundle.js'),
    bundle: true,
    write: false,
    metafile: true,
    format: 'cjs',
    platform: 'neutral',
    mainFields: ['module', 'main'],
    conditions: ['import', 'default'],
    loader: { '.TS': 'ts', '.MTS': 'ts', '.JS': 'js', '.MJS': 'js' },
    target: 'es2023',
    // The bundler renames functions and classes, but code may use their names as message types.
    keepNames: true,
    sourcemap: 'external',
    logLevel: 'silent',
    define: marksGlobals ? NODE_DEFINES : {},
    plugins: [resolution(modules, imported), ...(edit === undefined ? [] : [editing(file, edit)])],
  }).catch((error: unknown) => {
    reportBuildInputs(dirname(file), { errors: errorsOf(error) });
    throw error;
  });
  reportBuildInputs(dirname(file), { metafile });
  const textOf = (ending: string): string =>
    outputFiles.find((output) => output.path.endsWith(ending))?.text ?? '';
  // ES modules run in strict mode, but esbuild's CommonJS output does not say so.
  const hasScripts = Object.values(metafile.inputs).some(({ format }) => format === 'cjs');
  const code = (hasScripts ? '' : '"use strict";') + textOf('.js').replace(/^#!/, '//');
  return { code, map: textOf('.map'), notes, imported };
}

/** Removes esbuild's advice, which is about esbuild options that the user cannot set. */
function withoutAdvice(message: Message): Message {
  const text = message.text.startsWith('Top-level await')
    ? 'top-level await is not supported here. A file that Faultlab loads must only export ' +
      'functions. To run a program that creates its own world, use node'
    : message.text;
  return { ...message, text, notes: [] };
}

/**
 * Returns an esbuild plugin that leaves `faultlab/*` imports external, so that they resolve to the
 * running copy, and rejects Node.js modules.
 * @param imported receives the `faultlab/*` modules that the code imports
 */
function resolution(modules: UserModules, imported: Set<string>): Plugin {
  return {
    name: 'faultlab',
    setup({ onResolve }) {
      onResolve({ filter: OWN_MODULE }, ({ path }) => {
        if (path in modules) {
          imported.add(path);
          return { path, external: true };
        }
        return { errors: [{ text: unknownModule(path, modules) }] };
      });
      onResolve({ filter: /^(node:)?[a-z0-9_/]+$/ }, ({ path }) =>
        path.startsWith('node:') || builtinModules.includes(path)
          ? {
              errors: [
                {
                  detail: NODE_IMPORT,
                  text:
                    `cannot import "${path}": simulated nodes must use their env, not Node.js ` +
                    'modules',
                },
              ],
            }
          : undefined,
      );
    },
  };
}

function editing(file: string, { find, replace }: Edit): Plugin {
  return {
    name: 'edit',
    setup({ onLoad }) {
      onLoad({ filter: /\.[cm]?[jt]s$/ }, ({ path }) => {
        if (path !== file) return undefined;
        const parts = readFileSync(path, 'utf8').split(find);
        if (parts.length !== 2) {
          throw new UserCodeError(
            `${file}: cannot apply the bug's edit: "${find.trim()}" occurs ` +
              `${parts.length - 1} times instead of once`,
          );
        }
        return { contents: parts.join(replace), loader: 'ts' };
      });
    },
  };
}
