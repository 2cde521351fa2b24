/** Bundles a Node.js program or library with its dependencies, for a simulated process. */
import { spawnSync } from 'node:child_process';
import { builtinModules, createRequire } from 'node:module';
import { dirname, extname, resolve } from 'node:path';
import type { BuildOptions, Message, Metafile } from 'esbuild';
import { packageOf } from '../runtime/call-sites.ts';
import { BUILD_SOURCES_SCRIPT } from './build-sources.ts';
import { DECORATOR_PLUGIN } from './decorator-metadata.ts';
import { FILE_SCOPE, GLOBALS, NODE_DEFINES, redirections } from '../runtime/global-names.ts';
import { entryOptions } from './entry-options.ts';
import { reportBuildInputs } from '../runtime/inputs.ts';
import { WASM_PLUGIN } from './wasm-modules.ts';

/** The code of an entry file and of everything that it imports. */
export interface Bundle {
  readonly entry: string;
  readonly code: string;
  readonly map: string;
  /** The absolute paths of the bundled files. */
  readonly files: readonly string[];
  /** The CommonJS files among `files`, if the bundle also has ES modules. Otherwise empty. */
  readonly scripts: readonly string[];
  /** The modules that are loaded at run time, such as built-in modules. */
  readonly external: readonly string[];
  /** True if the entry file is an ES module. */
  readonly isModule: boolean;
  /** True if the code uses top-level await. Such a bundle has no exports. */
  readonly isAsync: boolean;
  /** Describes each input that was not taken literally, such as a file in a legacy encoding. */
  readonly notes: readonly string[];
}

export interface BundleOptions {
  /** The entry's code. Default: the contents of the entry file. */
  readonly source?: string | undefined;
  /** True if the code may use top-level await. Default: false. */
  readonly mayAwait?: boolean;
  /** Maps the name of a package to its replacement. */
  readonly replace?: Readonly<Record<string, string>>;
}

/** Thrown if code cannot be bundled. `errors` are the bundler's errors. */
export class BundleError extends Error {
  readonly errors: readonly Message[];

  constructor(errors: readonly Message[]) {
    const lines = errors.map(({ text, location: at }) =>
      at === null ? text : `${at.file}:${at.line}:${at.column + 1}: ${text}`,
    );
    super(lines.join('\n'));
    this.errors = errors;
  }
}

interface Output {
  readonly errors?: Message[];
  readonly texts: Record<'js' | 'map', string>;
  readonly metafile: Metafile;
  readonly notes: readonly string[];
}

/** The packages whose only purpose is to find and load a native add-on. */
export const ADDON_LOADERS: readonly string[] = ['bindings', 'node-gyp-build'];

/** The functions that can make a change to a builtin permanent; see `undoableDefiners`. */
const DEFINERS = ['Object.defineProperty', 'Object.defineProperties', 'Reflect.defineProperty'];

/** Leaves a `require` call to run time. `lateRequires` maps a file to the line with the call. */
const LATE_REQUIRE_PLUGIN = `{
  name: 'late require',
  setup({ onLoad }) {
    for (const [file, line] of Object.entries(lateRequires)) {
      const wanted = require('node:path').resolve(options.absWorkingDir, file);
      const late = line.replaceAll('require(', '[require][0](');
      const read = () => require('node:fs').readFileSync(wanted, 'utf8').split(line).join(late);
      onLoad({ filter: /js$/ }, ({ path }) => (path === wanted ? { contents: read() } : undefined));
    }
  },
}`;

/**
 * Prints the result of a build as JSON. The options come from standard input. The script cannot
 * import `decodeText`, so it calls the library's function that decodes source code in the same way.
 */
const BUILD_SCRIPT = `
  const { lateRequires, ...options } = JSON.parse(require('node:fs').readFileSync(0, 'utf8'));
  options.plugins = [${DECORATOR_PLUGIN}, ${LATE_REQUIRE_PLUGIN}, ${WASM_PLUGIN}];
  const decode = (bytes) => require(process.argv[2]).legacyHookDecode(bytes);
  ${BUILD_SOURCES_SCRIPT}(require(process.argv[1]), options, decode).then(
    ({ outputFiles, metafile, notes }) => ({
      texts: Object.fromEntries(outputFiles.map(({ path, text }) => [path.split('.').pop(), text])),
      metafile,
      notes,
    }),
    ({ errors, message }) => ({ errors: errors ?? [{ text: message, location: null }] }),
  ).then((result) => process.stdout.write(JSON.stringify(result)));`;

/**
 * Runs esbuild in a child process and waits for it. A program may be loaded in the middle of an
 * event, where nothing can be awaited. esbuild's own synchronous API starts a worker thread, whose
 * events would then run inside the simulation.
 */
function build(options: BuildOptions): Output {
  const require = createRequire(import.meta.url);
  const packages = [require.resolve('esbuild'), require.resolve('@exodus/bytes/encoding-lite.js')];
  const { stdout, stderr, status, error } = spawnSync(
    process.execPath,
    ['--input-type=commonjs', '--eval', BUILD_SCRIPT, ...packages],
    { input: JSON.stringify(options), encoding: 'utf8', maxBuffer: Infinity },
  );
  if (status !== 0) throw new Error(`cannot run esbuild: ${error?.message ?? stderr}`);
  const output = JSON.parse(stdout) as Output;
  reportBuildInputs(options.absWorkingDir!, output);
  return output;
}

/**
 * Bundles a file. This blocks for as long as the bundler takes, typically 0.2 to 1 s.
 * @throws BundleError
 */
export function bundleFile(
  entry: string,
  { mayAwait = false, replace = {}, source }: BundleOptions = {},
): Bundle {
  const folder = dirname(entry);
  const options = {
    ...entryOptions(entry, source),
    // Keep paths in the output relative, so that the bundle is the same in every checkout.
    absWorkingDir: folder,
    outfile: resolve(folder, 'bundle.js'),
    ...({ bundle: true, write: false, metafile: true, logLevel: 'silent', logLimit: 0 } as const),
    ...({ platform: 'node', target: 'node26', sourcemap: 'external' } as const),
    format: 'cjs' as 'cjs' | 'esm',
    sourcesContent: false,
    keepNames: true,
    // Without this, esbuild would prefer the `module` condition, which Node.js ignores.
    conditions: ['module-sync'],
    supported: { 'dynamic-import': false },
    loader: { '.TS': 'ts', '.MTS': 'ts', '.JS': 'js', '.MJS': 'js' } as Record<
      string,
      'ts' | 'js' | 'empty'
    >,
    alias: replace,
    lateRequires: {},
    // esbuild's own list of built-in modules lacks some, such as `readline/promises`.
    external: [
      '*.node',
      'faultlab',
      'vitest',
      ...ADDON_LOADERS,
      ...builtinModules.filter((name) => name.includes('/')),
    ],
    define: {
      ...NODE_DEFINES,
      ...redirections(['console', 'queueMicrotask']),
      ...Object.fromEntries(DEFINERS.map((name) => [name, `${FILE_SCOPE}.${name}`])),
    },
  };
  let output = build(options);
  while (output.errors !== undefined) {
    const before = JSON.stringify(options);
    const fatal = output.errors.filter((error) => !tolerate(error, options, mayAwait));
    if (fatal.length > 0) throw new BundleError(fatal);
    if (JSON.stringify(options) === before) throw new BundleError(output.errors);
    output = build(options);
  }
  const hasScripts = Object.values(output.metafile.inputs).some(({ format }) => format !== 'esm');
  const candidates = assignedNames(output.texts.js, hasScripts);
  if (candidates.length > 0) {
    output = build({ ...options, define: { ...redirections(candidates), ...options.define } });
    if (output.errors !== undefined) throw new BundleError(output.errors);
  }
  return bundleOf(entry, output, options.format === 'esm');
}

/** Changes the options so that an error does not recur. Returns false if that is not possible. */
function tolerate(
  { text, location }: Message,
  options: {
    format: string;
    external: string[];
    loader: Record<string, string>;
    lateRequires: Record<string, string>;
  },
  mayAwait: boolean,
): boolean {
  if (text.startsWith('Top-level await') && mayAwait) {
    options.format = 'esm';
    return true;
  }
  // A package may require a module that is not installed, in a function that is never called.
  const [, missing] = /^Could not resolve "(.*)"$/.exec(text) ?? [];
  const isLazy = location !== null && /\b(require|import)\s*\(/.test(location.lineText);
  if (missing !== undefined && isLazy && packageOf(location.file) !== undefined) {
    const isRelative = missing.startsWith('.');
    options.external.push(isRelative ? `*${missing.replace(/^[./]+/, '/')}` : missing);
    return true;
  }
  // esbuild turns `require('./build/' + name)` into a pattern, and fails if the folder is missing.
  if (text.startsWith('Could not resolve require(') && location !== null) {
    options.lateRequires[location.file] = location.lineText;
    return true;
  }
  // For `require('./' + name)`, esbuild includes every file of the folder.
  const [, other] = /^No loader is configured for .* files: (.*)$/.exec(text) ?? [];
  if (other === undefined || location?.lineText.includes(extname(other)) !== false) return false;
  options.loader[extname(other)] = 'empty';
  return true;
}

const RESERVED = new Set(
  (
    'arguments await break case catch class const continue debugger default delete do else enum ' +
    'export extends false finally for function if import in instanceof let new null return ' +
    'static super switch this throw true try typeof var void while with yield ' +
    `module exports require ${GLOBALS}`
  ).split(' '),
);
const SET_ON_GLOBAL =
  /\b(?:globalThis|global)(?:\.|\[")([A-Za-z_$][\w$]*)(?:"\])? (?:\?\?|\|\|)?= /g;
const ASSIGNED = /(?:^ *|[(,=?:&|] ?)([A-Za-z_$][\w$]*)(?= = | in | of )/gm;

/**
 * Returns the names that may be global variables of the code's own: those that it sets on the
 * global object, and those that a script assigns without declaring them. Most of these names are
 * local variables, but esbuild replaces only the uses that refer to no declaration.
 */
function assignedNames(code: string, hasScripts: boolean): string[] {
  const matches = [...code.matchAll(SET_ON_GLOBAL), ...(hasScripts ? code.matchAll(ASSIGNED) : [])];
  const names = new Set(matches.map(([, name]) => name!));
  return [...names].filter((name) => !RESERVED.has(name) && !LANGUAGE_GLOBALS.has(name));
}

const LANGUAGE_GLOBALS = new Set(Object.getOwnPropertyNames(globalThis).filter(isCapitalized));
LANGUAGE_GLOBALS.add('undefined');

function isCapitalized(name: string): boolean {
  return /^[A-Z]/.test(name);
}

function bundleOf(entry: string, { texts, metafile, notes }: Output, isAsync: boolean): Bundle {
  const { inputs, outputs } = metafile;
  const { imports, entryPoint = '' } = Object.values(outputs).find((out) => out.entryPoint)!;
  const external = [...new Set(imports.map(({ path }) => path))];
  const formats = Object.values(inputs).map(({ format }) => format);
  const hasModules = formats.includes('esm');
  const isModule = inputs[entryPoint]?.format === 'esm';
  let code = isAsync ? withoutModuleSyntax(texts.js, external) : texts.js;
  code = code.replace(/^#!/, '//');
  if (hasModules && !code.startsWith('"use strict"')) code = `"use strict";${code}`;
  const files = Object.keys(inputs).map((file) => resolve(dirname(entry), file));
  const scripts = hasModules ? files.filter((_file, i) => formats[i] !== 'esm') : [];
  return { entry, code, map: texts.map, files, scripts, external, isModule, isAsync, notes };
}

const IMPORT = /^import (?:([\w$*,\s{}"]+?) from )?("[^"\n]+");$/gm;
const EXPORTS = /^export \{[^}]*\};$(?![^]*^export \{)|^export \* from "[^"\n]+";$/gm;

/**
 * Turns a bundled ES module into the body of an async function. esbuild supports top-level await
 * only in that format. The remaining imports become calls of `require` on the first line, and every
 * other line keeps its number.
 */
function withoutModuleSyntax(code: string, external: readonly string[]): string {
  const blank = (text: string): string => text.replaceAll(/[^\n]/g, '');
  const declarations: string[] = [];
  const body = code.replace(IMPORT, (text, clause: string | undefined, source: string) => {
    if (!external.includes(JSON.parse(source) as string)) return text;
    const module = `require(${source})`;
    const [, whole] = /^([\w$]+)/.exec(clause ?? '') ?? [];
    const [, namespace] = /\* as ([\w$]+)/.exec(clause ?? '') ?? [];
    const [named] = /\{[^]*\}/.exec(clause ?? '') ?? [];
    const withDefault = `{ __proto__: ${module}, ...${module}, default: ${module} }`;
    if (whole !== undefined) declarations.push(`var ${whole} = ${module};`);
    if (namespace !== undefined) declarations.push(`var ${namespace} = ${withDefault};`);
    if (named !== undefined) {
      const pattern = named.replaceAll(' as ', ': ').replaceAll('\n', ' ');
      declarations.push(`var ${pattern} = ${withDefault};`);
    }
    return blank(text);
  });
  return declarations.join('') + body.replace(/^#!/, '//').replace(EXPORTS, blank);
}
