import { createHash } from 'node:crypto';
import { builtinModules, createRequire, isBuiltin } from 'node:module';
import { basename, dirname, isAbsolute, relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { builtinModule } from '../builtin-modules.ts';
import { realPathOf } from '../disk/file-system.ts';
import { isHostGlobal, processGlobals, type Globals } from '../globals.ts';
import { beforeModuleRuns, undoableDefiners } from '../runtime/patches.ts';
import { setBuiltinLoader } from '../modules/process.ts';
import { runningNode } from '../running-node.ts';
import { addBundleSources, runningFile } from '../runtime/call-sites.ts';
import { currentProcess, inSomeProcess, isSimulating, perProcess } from '../runtime/current.ts';
import { codedError } from '../runtime/errors.ts';
import { NotSimulatedError } from '../runtime/unsupported.ts';
import { logBundle } from './bundle-log.ts';
import { bundleBody, type Body, type ToFunction } from './bundle-body.ts';
import { nodeScriptRunner } from './bundle-script.ts';
import { waitForBreakpoints } from './editor-breakpoints.ts';
import { ADDON_LOADERS, bundleFile, type Bundle, type BundleOptions } from './bundle.ts';
import { FILE_SCOPE, GLOBALS } from '../runtime/global-names.ts';
import { ModuleTable, type Module } from './module-table.ts';
import { requiredValue, withNodeModuleRules } from './module-rules.ts';
import { simulatedPathOf } from '../runtime/simulated-path.ts';
import { sectionsOf, splitByMode, type Section } from './sections.ts';
import { onEdit } from '../runtime/inputs.ts';
import { sourceLocator, type SourceLocator } from './source-locator.ts';
import { hashString } from '../../../sim/index.ts';

/** The `faultlab/*` modules that a bundle imports, by name. */
export type ProvidedModules = ReadonlyMap<string, unknown>;

interface Bodies {
  readonly body: Body;
  /** Returns the bundle's files that run in sloppy mode, if the others run in strict mode. */
  readonly scripts: Body | undefined;
}

/** A bundle that is compiled once, and evaluated in each process that needs it. */
export class CompiledBundle {
  readonly bundle: Bundle;
  readonly hash: string;
  /** The bundle's name in stack traces. */
  readonly filename: string;
  private readonly bodies: () => Bodies;
  private readonly sections: readonly Section[];
  private readonly paths = new Map<string, string>();
  private readonly locate: SourceLocator;

  constructor(bundle: Bundle) {
    this.bundle = bundle;
    this.hash = createHash('sha256').update(bundle.code).digest('hex').slice(0, 12);
    this.filename = `bundle-${this.hash}.js`;
    this.sections = sectionsOf(bundle, bundle.code.split('\n'));
    const text = { code: bundle.code, map: bundle.map, folder: dirname(bundle.entry) };
    this.locate = sourceLocator(text.map, text.folder);
    const runner = nodeScriptRunner(text, this.filename);
    this.bodies = bundleBody(text, runner, (toFunction) => this.compile(toFunction));
    waitForBreakpoints();
  }

  private compile(toFunction: ToFunction): Bodies {
    const { code: original, scripts, isAsync } = this.bundle;
    const code = withNodeModuleRules(original);
    const parameters = `module, exports, require, ${GLOBALS}, ${FILE_SCOPE}`;
    const compile = (keyword: string, body: string): Body =>
      toFunction(`${keyword} (${parameters})`, body);
    const split =
      scripts.length > 0 ? splitByMode(code.split('\n'), this.sections, scripts) : undefined;
    const keyword = isAsync ? 'async function' : 'function';
    return {
      body: compile(keyword, split?.strict.join('\n') ?? code),
      scripts: split && compile('function', `return [${split.sloppy.join('\n')}]`),
    };
  }

  /**
   * Runs the code in the current process.
   * @param shared the modules of the bundle that has required this one, if there is one
   * @returns its exports, and a promise for its completion if it uses top-level await
   */
  evaluate(
    provided: ProvidedModules = new Map(),
    globals: Globals = processGlobals(),
    shared?: ModuleTable,
  ): Pick<Module, 'exports'> & { readonly done: Promise<void> | undefined } {
    // Identical bundles in different folders have the same name, so the latest one takes it.
    addBundleSources(this.filename, { locate: this.locate, fileAt: this.fileAt });
    beforeModuleRuns();
    const { entry } = this.bundle;
    const table = shared ?? newModuleTable(provided);
    const module = table.create(entry);
    const isMain = currentProcess().launch !== undefined && !hasMain().value;
    hasMain().value = true;
    if (isMain) table.main = Object.assign(module, { id: '.' });
    const define = (wrapper: object): unknown => {
      const [name, definition] = Object.entries(wrapper)[0] as [string, () => void];
      const file = this.fileOf(name);
      // esbuild wraps the entry file too, if another file requires it.
      if (file === entry && table.cache[simulatedPathOf(entry)] === module) {
        let hasStarted = false;
        return () => {
          if (hasStarted) return module.exports;
          hasStarted = true;
          Reflect.apply(definition, module.exports, [module.exports, module]);
          return module.exports;
        };
      }
      return table.define(file, definition);
    };
    const scope = Object.assign(fileScope(isMain ? entry : undefined), { define });
    const args = [module, module.exports, requireFor(provided, table), globals, scope];
    const { body, scripts } = this.bodies();
    Object.assign(scope, { scripts: scripts?.apply(module.exports, args) });
    const done = body.apply(module.exports, args) as Promise<void> | undefined;
    module.loaded = true;
    return { exports: module.exports, done };
  }

  /** Returns the real path of a file that the bundle names relative to its entry file. */
  private fileOf(name: string): string {
    return this.paths.getOrInsertComputed(name, () => resolve(dirname(this.bundle.entry), name));
  }

  /** Evaluates a library for the running node, and returns its exports. */
  exportsForNode(provided: ProvidedModules): Record<string, unknown> {
    return inSomeProcess(() => this.evaluate(provided).exports);
  }

  /** Evaluates a module that all nodes share, such as a scenario, and returns its exports. */
  sharedExports(provided: ProvidedModules): Record<string, unknown> {
    return inSomeProcess(() => this.evaluate(provided, sharedGlobals()).exports);
  }

  private readonly fileAt = (line: number): string | undefined =>
    this.sections.findLast(({ start }) => start < line)?.file;
}

const hasMain = perProcess(() => ({ value: false }));

const compiled = new Map<string, CompiledBundle>();
onEdit(() => compiled.clear());

/** The bundles that a thread has built, by the key of their file and options. */
export type BuiltBundles = ReadonlyMap<string, Bundle>;

/** Returns this thread's bundles as plain data, so that another thread need not build them. */
export function builtBundles(): BuiltBundles {
  return new Map([...compiled].map(([key, { bundle }]) => [key, bundle]));
}

/** Compiles the bundles that another thread has built. */
export function adoptBundles(bundles: BuiltBundles): void {
  for (const [key, bundle] of bundles) compiled.set(key, new CompiledBundle(bundle));
}

/**
 * Returns the compiled bundle of a file, which is built once per thread. If a node is running, its
 * run records the bundle's hash.
 */
export function compiledFile(file: string, options: BundleOptions = {}): CompiledBundle {
  const key = JSON.stringify([file, options]);
  if (!compiled.has(key)) {
    const bundle = new CompiledBundle(bundleFile(file, options));
    compiled.set(key, bundle);
    logBundle({ filename: bundle.filename, entry: file, options });
  }
  const code = compiled.get(key)!;
  runningNode()?.run.loaded(code.hash, sourceName(file, options));
  return code;
}

/** Names a bundle by its entry file, and by the options that make it differ from others of it. */
function sourceName(
  file: string,
  { source, mayAwait = false, replace = {} }: BundleOptions,
): string {
  const portable = (path: string): string => (isAbsolute(path) ? relative('.', path) : path);
  return [
    portable(file),
    ...(mayAwait ? [] : ['as a library']),
    ...(source === undefined ? [] : [`with the code ${hashString(source) >>> 0}`]),
    ...Object.entries(replace).map(([name, other]) => `with ${portable(other)} for ${name}`),
  ].join(' ');
}

/**
 * Returns the global object for a module that all nodes share, such as a scenario. Inside a node it
 * reads that node's simulated globals, and elsewhere the host's. Assignments stay in the module.
 */
function sharedGlobals(): Globals {
  const own: Globals = {};
  const globals: Globals = new Proxy(own, {
    get(_target, name: string) {
      if (Object.hasOwn(own, name)) return own[name];
      const isSimulated = isHostGlobal(name) && isSimulating();
      return (isSimulated ? processGlobals() : (globalThis as Globals))[name];
    },
    has: (_target, name) => name in globalThis || name in own,
  });
  return Object.assign(own, { globalThis: globals, global: globals }).global;
}

/** Provides `__filename`, `__dirname` and `import.meta` for whichever file reads them. */
function fileScope(main: string | undefined): object {
  const own = (): string => runningFile() ?? '';
  const metas = new Map<string, object>();
  return {
    ...undoableDefiners,
    get filename() {
      return simulatedPathOf(own());
    },
    get dirname() {
      return simulatedPathOf(dirname(own()));
    },
    get meta() {
      return metas.getOrInsertComputed(own(), (file) => metaOf(file, file === main));
    },
    requiredValue,
  };
}

function metaOf(file: string, isMain: boolean): object {
  const filename = simulatedPathOf(file);
  const url = pathToFileURL(filename).href;
  const resolveUrl = (name: string): string => {
    if (/^[./]/.test(name) || URL.canParse(name)) return new URL(name, url).href;
    return isBuiltin(name) ? `node:${name}` : pathToFileURL(locateModule(name, file)).href;
  };
  return { dirname: dirname(filename), filename, main: isMain, resolve: resolveUrl, url };
}

function realFile(path: string | URL): string {
  const name = String(path).startsWith('file:') ? fileURLToPath(path) : String(path);
  return realPathOf(name, currentProcess().launch?.root);
}

/** Returns the real file that `require(name)` loads when `from` calls it. */
function resolveModule(name: string, from: string): string {
  try {
    return createRequire(from).resolve(realFile(name));
  } catch {
    const message = `Cannot find module '${name}'\nRequire stack:\n- ${simulatedPathOf(from)}`;
    throw codedError('MODULE_NOT_FOUND', message);
  }
}

function locateModule(name: string, from: string): string {
  return isBuiltin(name) ? name : simulatedPathOf(resolveModule(name, from));
}

/**
 * Returns the `require` function of a bundle, which loads whatever the bundler left out.
 * @param from the file that paths are relative to. Default: the calling file
 */
function requireFor(
  provided: ProvidedModules,
  table: ModuleTable,
  from?: string,
): (name: string) => unknown {
  const caller = (): string => from ?? runningFile() ?? resolve('index.js');
  const load = (name: string): unknown => {
    const found = provided.get(name) ?? specialModule(name, provided, table) ?? builtinModule(name);
    if (found !== undefined) return found;
    const file = name.endsWith('.node') ? name : resolveModule(name, caller());
    // This error does not end the run by itself, because many packages then use JavaScript instead.
    if (file.endsWith('.node')) throw new NotSimulatedError(`the native add-on ${basename(file)}`);
    return table.require(
      file,
      () => compiledFile(file).evaluate(provided, undefined, table).exports,
    );
  };
  const resolveName = (name: string): string => locateModule(name, caller());
  const require = (name: string): unknown => requiredValue(load(name));
  return Object.assign(require, {
    namespaceOf: load,
    resolve: resolveName,
    cache: table.cache,
    main: table.main,
    extensions: {},
  });
}

setBuiltinLoader((name) =>
  isBuiltin(name) ? requireFor(new Map(), newModuleTable(new Map()))(name) : undefined,
);

function newModuleTable(provided: ProvidedModules): ModuleTable {
  const table: ModuleTable = new ModuleTable({
    pathOf: simulatedPathOf,
    requireOf: (file) => requireFor(provided, table, file),
  });
  return table;
}

/** Returns the modules that depend on the loader or on the global object. */
function specialModule(specifier: string, provided: ProvidedModules, table: ModuleTable): unknown {
  const name = specifier.replace(/^node:/, '');
  if (name === 'process' || name === 'console') return processGlobals()[name];
  if (name === 'module') {
    const create = (file: string | URL): unknown => requireFor(provided, table, realFile(file));
    const exported = { ...builtinModule(name), builtinModules, isBuiltin, createRequire: create };
    return {
      ...exported,
      syncBuiltinESMExports() {},
      register: ignoreHooks,
      registerHooks: ignoreHooks,
      findSourceMap() {},
      enableCompileCache: () => ({}),
    };
  }
  return ADDON_LOADERS.includes(name) ? rejectAddon : undefined;
}

/** Tracing agents register such hooks when they start, and work without them. */
function ignoreHooks(): { deregister(): void } {
  currentProcess().run.warn(
    'the hooks of node:module have no effect, because the code is bundled before it runs',
  );
  return { deregister() {} };
}

function rejectAddon(): never {
  throw new NotSimulatedError('a native add-on');
}
