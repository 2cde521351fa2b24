import { existsSync, statSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { describeThrown, guarded, isA } from '../../sim/index.ts';
import { PackError } from '../define/check-packs.ts';
import type { Edit } from '../define/known-bug.ts';
import type { CodeRecorder } from '../explain/node-code-recorder.ts';
import { packageFile } from '../files/node-package-file.ts';
import type { TraceColumns } from '../../sim/index.ts';
import type { RunResult } from '../judge/result.ts';
import { builtins, type BuiltinChange } from './builtins.ts';
import { moduleVariables, type ModuleVariable } from './module-state.ts';
import { compile, type CompiledCode, type UserModules } from './node-compile.ts';
import { entryOfFolder } from './node-source-folder.ts';
import { UserCodeError } from './user-code-error.ts';
import type { CodeRuntime, LayerOrigin } from '../define/code-runtime.ts';

/** A user's code, loaded as one bundle that is identified by its hash. */
export interface UserCode {
  /** The path as the user typed it. */
  readonly name: string;
  readonly hash: string;
  /** An optional short description, such as the language and the lab. */
  readonly about?: string;
  /** The toolchain and environment variables, if the code is not TypeScript or JavaScript. */
  readonly runtime?: CodeRuntime;
  /** Notes to print for the user, such as which checks are turned off. */
  readonly remarks?: readonly string[] | undefined;
  /**
   * For each component of each lab, whether the user's code or the reference implementation runs.
   * Set only for a solution in Go.
   */
  readonly origins?: readonly LayerOrigin[] | undefined;
  /** A parameter value that the code needs. It applies unless the user sets that parameter. */
  readonly needs?: NeededParam | undefined;
  /** Probes that this code cannot reach. Sweeps do not require them. */
  readonly neverHits?: readonly string[] | undefined;
  /** Activity counters that cannot be measured for this code. Sweeps do not require them. */
  readonly neverCounts?: readonly string[] | undefined;
  /** The names that the code uses from Faultlab's modules. */
  readonly faultlabImports?: readonly string[] | undefined;
  /** True if the code's events take a lot of real time. */
  readonly isSlow?: boolean;
  /** Evaluates the code with fresh module state and returns its exports. */
  evaluate(): Record<string, unknown>;
  /**
   * Evaluates the code outside of a run and returns its exports.
   * @throws UserCodeError if the module throws while it is loaded
   */
  load(): Record<string, unknown>;
  /** Maps the frames of a stack trace from the bundle back to the source files. */
  mapStack(stack: string): string;
  /** Returns the location of an export as a stack frame, or undefined if it cannot be found. */
  frameOf(exported: string): string | undefined;
  /** Returns the module-level variables that the code appears to modify. */
  variables(): readonly ModuleVariable[];
  /**
   * Checks that the code did not modify a JavaScript builtin, and undoes any such change. Call it
   * after the code has run.
   * @throws UserCodeError if a builtin was modified
   */
  checkBuiltins(): void;
  /**
   * Called with the result of each run.
   * @throws UserCodeError if the run has failed because Faultlab does not support this code
   */
  rejectUnsupported?(result: RunResult): void;
  /** Returns a trace for the viewer, with the code's binary messages replaced by their fields. */
  decodeMessages?(trace: TraceColumns): TraceColumns;
  /**
   * Records code that is not JavaScript, until the returned function is called.
   * @throws UserCodeError if the code cannot be instrumented
   */
  readonly record?: ((recorder: RecordingSink) => Promise<() => void>) | undefined;
}

/** The parts of a recording to which code in another language adds. */
export type RecordingSink = Pick<
  CodeRecorder,
  'files' | 'lowerFiles' | 'sites' | 'log' | 'findings'
>;

export type { LayerOrigin, UserModules };

interface NeededParam {
  readonly param: string;
  readonly value: string | number;
  readonly why: string;
}

/** A 1-based position in a bundle. */
interface Place {
  readonly line: number;
  readonly column: number;
}

/** Loads code under test in another language. */
export interface CodeLoader {
  takes(path: string): boolean;
  /**
   * @param wanted the layers that will be used; if omitted, the code is only inspected
   * @throws UserCodeError if the code cannot be loaded
   */
  load(path: string, wanted?: readonly string[]): Promise<UserCode>;
}

/**
 * Returns the absolute path of a user's file. A path under `examples/` falls back to the package's
 * own examples, so that the commands in the documentation work from any folder.
 */
export function userFile(path: string): string {
  const isExample = path.startsWith('examples/') && !existsSync(path);
  return isExample ? packageFile(path) : resolve(path);
}

/**
 * Bundles a TypeScript or JavaScript file with all of its imports. This is not a sandbox: the code
 * runs with the permissions of the process.
 * @param edit a change to apply to the file as it is read
 * @param isStrict true to reject the globals and modules of Node.js instead of simulating them
 * @throws UserCodeError if the file cannot be read or compiled
 */
export async function loadUserCode(
  path: string,
  modules: UserModules,
  edit?: Edit,
  isStrict: boolean = false,
): Promise<UserCode> {
  const file = userFile(path);
  const stat = statSync(file, { throwIfNoEntry: false });
  if (stat?.isFile() !== true) {
    const why = stat === undefined ? 'no such file' : 'not a regular file';
    throw new UserCodeError(`${path}: cannot be read: ${why}`);
  }
  return userCodeOf(await compile({ file }, path, modules, { edit, isStrict }), file, path);
}

/**
 * Bundles the files of a folder that export one of the layers, as if they were one file.
 * @throws UserCodeError if there is no such file, or two for one layer, or one does not compile
 */
export async function loadUserFolder(
  path: string,
  modules: UserModules,
  layers: readonly string[],
  isStrict: boolean = false,
): Promise<UserCode> {
  const entry = entryOfFolder(userFile(path), layers, path);
  const compiled = await compile(entry, path, modules, { edit: undefined, isStrict });
  return userCodeOf(compiled, entry.file, path);
}

function userCodeOf(compiled: CompiledCode, file: string, path: string): UserCode {
  const { code, map, hash, filename, evaluate } = compiled;
  const shared = builtins();
  const mapStack = (stack: string): string =>
    mapFrames(stack, filename, new TraceMap(map), dirname(file));
  const checkBuiltins = (): void => {
    const change = shared.change();
    if (change === undefined) return;
    shared.restore();
    const traced = new TraceMap(map);
    // Skip matches in the bundler's own helper code, which have no source location.
    const where = [...placesOf(change, code)]
      .map((at) => sourceOf(traced, dirname(file), at))
      .find((place) => place !== undefined);
    throw new UserCodeError(changeText(path, change) + (where === undefined ? '' : ` (${where})`));
  };
  const load = (): Record<string, unknown> => {
    try {
      const exported = guarded(path, compiled.evaluateShared);
      checkBuiltins();
      return exported;
    } catch (error) {
      if (isA(error, UserCodeError)) throw error;
      checkBuiltins();
      if (isA(error, PackError)) throw new PackError(path, error.problem);
      const { stack, message } = describeThrown(error);
      // Cut off the loader's own stack frames.
      const own = mapStack(stack ?? message).split(
        /\n.*(?:evalmachine|node:|node-user-|node-compile|CompiledBundle)|\n +at evaluate \(file:/,
      )[0];
      throw new UserCodeError(`cannot load ${path}: it threw an error\n${own}`, { cause: error });
    }
  };
  const variables = (): readonly ModuleVariable[] => {
    const traced = new TraceMap(map);
    return moduleVariables(code, (line, column) => {
      const where = sourceOf(traced, dirname(file), { line, column });
      return where?.includes('node_modules') === true ? undefined : where;
    });
  };
  const frameOf = (exported: string): string | undefined => {
    const place = definitionOf(exported, code);
    return place && `    at ${exported} (${filename}:${place})`;
  };
  return {
    name: path,
    hash,
    ...(compiled.notes.length > 0 && { remarks: compiled.notes }),
    faultlabImports: compiled.faultlabImports,
    evaluate,
    load,
    mapStack,
    variables,
    frameOf,
    checkBuiltins,
  };
}

/** Returns true if an unmapped stack frame belongs to bundled user code. */
export function isInBundle(frame: string): boolean {
  return /\bbundle-[0-9a-f]{12}\.js:\d/.test(frame);
}

/** Replaces a stack's positions in the bundle `filename` with positions in its sources. */
export function mapFrames(stack: string, filename: string, map: TraceMap, root: string): string {
  // Under a debugger, a frame has the bundle's URL instead of its name.
  const frame = new RegExp(`(?:file:\\S*/)?${filename}:(\\d+):(\\d+)`, 'g');
  return stack.replace(frame, (text, line: string, column: string) => {
    return sourceOf(map, root, { line: Number(line), column: Number(column) }) ?? text;
  });
}

/** Returns the `line:column` at which a bundle defines an export. */
function definitionOf(exported: string, bundle: string): string | undefined {
  const local = new RegExp(`^ +${exported}: \\(\\) => ([\\w$]+)`, 'm').exec(bundle)?.[1];
  if (local === undefined) return undefined;
  const name = local.replaceAll('$', '\\$');
  const line = bundle
    .split('\n')
    .findIndex((text) => new RegExp(`^(async )?(function|var|let|const) ${name}\\b`).test(text));
  return line === -1 ? undefined : `${line + 1}:1`;
}

function changeText(path: string, { path: what, isFrozen }: BuiltinChange): string {
  const done = isFrozen ? 'freezes' : 'changes';
  return `${path} ${done} ${what}, which all nodes and the simulator share; remove that change`;
}

/**
 * Yields the positions at which a bundle mentions the changed builtin, such as
 * `Array.prototype.push`. Then yields those at which it mentions the owner, `Array.prototype`.
 */
function* placesOf({ path }: BuiltinChange, bundle: string): Generator<Place> {
  const holder = path.split('.').slice(0, -1).join('.');
  for (const name of [path, holder]) {
    if (name === '') continue;
    for (let at = bundle.indexOf(name); at !== -1; at = bundle.indexOf(name, at + 1)) {
      const before = bundle.slice(0, at).split('\n');
      yield { line: before.length, column: before.at(-1)!.length + 1 };
    }
  }
}

/** Maps a position in a bundle to a source location such as `my-raft.ts:12:3`. */
function sourceOf(map: TraceMap, root: string, { line, column }: Place): string | undefined {
  const at = originalPositionFor(map, { line, column: column - 1 });
  if (at.source === null) return undefined;
  // Source maps store their sources as URLs.
  const file = resolve(root, decodeURIComponent(at.source));
  return `${relative(process.cwd(), file)}:${at.line}:${at.column + 1}`;
}
