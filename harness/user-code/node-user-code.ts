import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { builtinModules } from 'node:module';
import { dirname, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import type { Message, Plugin } from 'esbuild';
import { describeThrown, guarded, isA } from '../../sim/index.ts';
import { PackError } from '../define/pack-error.ts';
import type { Edit } from '../define/specimen.ts';
import { isUtf16 } from '../files/node-read-text.ts';
import type { RunResult } from '../judge/result.ts';
import { builtins, type BuiltinChange } from './builtins.ts';
import { moduleVariables, type ModuleVariable } from './module-state.ts';
import { UserCodeError } from './user-code-error.ts';
import type { CodeRuntime } from '../define/code-runtime.ts';

/** User code as one text, whose hash is its identity. */
export interface UserCode {
  /** As the user called it. */
  readonly name: string;
  readonly hash: string;
  /** What it is, in a few words, if there is more to say than its name. */
  readonly about?: string;
  /** The toolchain and environment variables, if the code is not TypeScript or JavaScript. */
  readonly runtime?: CodeRuntime;
  /** What users should know of its runs: which checks are off, say. */
  readonly remarks?: readonly string[] | undefined;
  /** Which layers are the user's and which are Faultlab's. Set only for solutions in Go. */
  readonly origins?: readonly LayerOrigin[] | undefined;
  /** Scenarios that have this param run with this value, unless the user sets another. */
  readonly needs?: NeededParam | undefined;
  /** Probes that it cannot hit: no sweep waits for them. */
  readonly neverHits?: readonly string[] | undefined;
  /** Do its events take long? */
  readonly isSlow?: boolean;
  /** Evaluate it afresh: module state starts anew. Returns what it exports. */
  evaluate(): Record<string, unknown>;
  /**
   * The same before any run.
   * @throws UserCodeError if the module throws while it is loaded
   */
  load(): Record<string, unknown>;
  /** A stack with its frames in this code mapped back to the source. */
  mapStack(stack: string): string;
  /** Where an export is defined, as a line of a stack; undefined if the text does not tell. */
  frameOf(exported: string): string | undefined;
  /** Variables of its modules that it seems to change. */
  variables(): readonly ModuleVariable[];
  /**
   * To be asked after it has run. What it has changed is put back.
   * @throws UserCodeError if it has changed what the language gives to everybody
   */
  refuseChanges(): void;
  /**
   * Called with the result of each run.
   * @throws UserCodeError if the run has failed because Faultlab does not support this code
   */
  rejectUnsupported?(result: RunResult): void;
}

/** Says whose code runs as one layer of a lab. */
export interface LayerOrigin {
  /** The number of the lab, as in the current edition of the course. */
  readonly lab: number;
  /** The layer's name in messages, such as `Raft`. */
  readonly name: string;
  /** The layer's name in scenarios, such as `makeRaft`. */
  readonly layer: string;
  /** False if Faultlab's reference implementation runs in place of the user's code. */
  readonly isUsers: boolean;
}

interface NeededParam {
  readonly param: string;
  readonly value: string | number;
  readonly why: string;
}

/** A place in a bundle, from 1. */
interface Place {
  readonly line: number;
  readonly column: number;
}

/** What `faultlab/*` means to user code: each module is loaded once some code imports it. */
export type UserModules = Readonly<Record<string, () => Promise<unknown>>>;

/** Loads code under test in another language. */
export interface CodeLoader {
  takes(path: string): boolean;
  /**
   * @param wanted layers that are to be used; absent = none, only say what there is
   * @throws UserCodeError if it cannot be loaded
   */
  load(path: string, wanted?: readonly string[]): Promise<UserCode>;
}

/**
 * The whole path of a file of a user's. The examples of the documentation are part of the package,
 * so that its commands work wherever that is installed.
 */
export function userFile(path: string): string {
  const isExample = path.startsWith('examples/') && !existsSync(path);
  return isExample ? packageFile(path) : resolve(path);
}

/**
 * Bundle a TypeScript or JavaScript file with all that it imports into one text. It is no sandbox:
 * the code runs with the rights of the process.
 * @param edit a change to make to the file while it is read
 * @throws UserCodeError if it cannot be read or compiled, or imports a module of Node
 */
export async function loadUserCode(
  path: string,
  modules: UserModules,
  edit?: Edit,
): Promise<UserCode> {
  const file = userFile(path);
  const stat = statSync(file, { throwIfNoEntry: false });
  if (stat?.isFile() !== true) {
    const why = stat === undefined ? 'no such file' : 'it is no file';
    throw new UserCodeError(`${path}: cannot be read: ${why}`);
  }
  const { code, map, imported } = await bundle(file, path, modules, edit);
  const required = new Map<string, unknown>();
  for (const name of imported) required.set(name, await modules[name]!());
  const shared = builtins();
  const hash = createHash('sha256').update(code).digest('hex').slice(0, 12);
  const filename = `bundle-${hash}.js`;
  const script = new Script(`(function (module, exports, require) {${code}\n})`, { filename });
  const require = (name: string): unknown => required.get(name);
  const evaluate = (): Record<string, unknown> => {
    const module = { exports: {} as Record<string, unknown> };
    const run = script.runInThisContext() as (...args: unknown[]) => void;
    run(module, module.exports, require);
    return module.exports;
  };
  const mapStack = (stack: string): string =>
    mapFrames(stack, filename, new TraceMap(map), dirname(file));
  const refuseChanges = (): void => {
    const change = shared.change();
    if (change === undefined) return;
    shared.restore();
    const traced = new TraceMap(map);
    // What the bundler has added is nobody's.
    const where = [...placesOf(change, code)]
      .map((at) => sourceOf(traced, dirname(file), at))
      .find((place) => place !== undefined);
    throw new UserCodeError(changeText(path, change) + (where === undefined ? '' : ` (${where})`));
  };
  const load = (): Record<string, unknown> => {
    try {
      const exported = guarded(path, evaluate);
      refuseChanges();
      return exported;
    } catch (error) {
      if (isA(error, UserCodeError)) throw error;
      refuseChanges();
      if (isA(error, PackError)) throw new PackError(path, error.problem);
      const { stack, message } = describeThrown(error);
      // The frames below belong to the loader.
      const own = mapStack(stack ?? message).split(
        /\n.*evalmachine|\n.*node:|\n.*node-user-code|\n +at evaluate \(file:/,
      )[0];
      throw new UserCodeError(`cannot load ${path}: it throws\n${own}`, { cause: error });
    }
  };
  const variables = (): readonly ModuleVariable[] => {
    const traced = new TraceMap(map);
    return moduleVariables(code, (line, column) =>
      sourceOf(traced, dirname(file), { line, column }),
    );
  };
  const frameOf = (exported: string): string | undefined => {
    const place = definitionOf(exported, code);
    return place && `    at ${exported} (${filename}:${place})`;
  };
  return { name: path, hash, evaluate, load, mapStack, variables, frameOf, refuseChanges };
}

async function bundle(
  file: string,
  name: string,
  modules: UserModules,
  edit: Edit | undefined,
): Promise<{ code: string; map: string; imported: ReadonlySet<string> }> {
  const imported = new Set<string>();
  // Loading it takes as long as a short run, and most runs have no code of a user's.
  const { build, formatMessagesSync } = await import('esbuild');
  try {
    const { outputFiles } = await build({
      entryPoints: [file],
      // Paths in the output are relative to the file: its hash is the same in every checkout.
      absWorkingDir: dirname(file),
      outfile: resolve(dirname(file), 'bundle.js'),
      bundle: true,
      write: false,
      format: 'cjs',
      platform: 'neutral',
      mainFields: ['module', 'main'],
      conditions: ['import', 'default'],
      loader: { '.TS': 'ts', '.MTS': 'ts', '.JS': 'js', '.MJS': 'js' },
      target: 'es2023',
      sourcemap: 'external',
      logLevel: 'silent',
      plugins: [
        resolution(modules, imported),
        ...(edit === undefined ? [] : [editing(file, edit)]),
      ],
    });
    const textOf = (ending: string): string =>
      outputFiles.find((output) => output.path.endsWith(ending))?.text ?? '';
    return { code: textOf('.js'), map: textOf('.map'), imported };
  } catch (error) {
    const { errors } = error as { errors?: Message[] };
    if (errors === undefined) throw error;
    if (isUtf16(readFileSync(file))) {
      const why = `cannot load ${name}: it is text in UTF-16; save it as UTF-8`;
      throw new UserCodeError(why, { cause: error });
    }
    const text = formatMessagesSync(errors.map(withoutAdvice), { kind: 'error' }).join('').trim();
    throw new UserCodeError(`cannot load ${name}:\n${text}`, { cause: error });
  }
}

/** What esbuild advises is for those who call it. */
function withoutAdvice(message: Message): Message {
  const text = message.text.startsWith('Top-level await')
    ? 'await outside of a function: a module that is loaded exports functions; a program with a ' +
      'world of its own is run by node'
    : message.text;
  return { ...message, text, notes: [] };
}

/**
 * `faultlab/*` stays outside and means the running copy; modules of Node are refused.
 * @param imported is told which of them the code names
 */
function resolution(modules: UserModules, imported: Set<string>): Plugin {
  return {
    name: 'faultlab',
    setup({ onResolve }) {
      onResolve({ filter: /^faultlab(\/|$)/ }, ({ path }) => {
        if (path in modules) {
          imported.add(path);
          return { path, external: true };
        }
        const text = `there is no "${path}"; there are ${Object.keys(modules).join(', ')}`;
        return { errors: [{ text }] };
      });
      onResolve({ filter: /^(node:)?[a-z0-9_/]+$/ }, ({ path }) =>
        path.startsWith('node:') || builtinModules.includes(path)
          ? { errors: [{ text: `"${path}" is refused: a node reaches the world through its env` }] }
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
            `${file}: "${find.trim()}" occurs ${parts.length - 1} times, not once`,
          );
        }
        return { contents: parts.join(replace), loader: 'ts' };
      });
    },
  };
}

/** Is a frame of a stack one of code that was loaded here, before it is mapped? */
export function isInBundle(frame: string): boolean {
  return /\bbundle-[0-9a-f]{12}\.js:\d/.test(frame);
}

function mapFrames(stack: string, filename: string, map: TraceMap, root: string): string {
  const frame = new RegExp(`${filename}:(\\d+):(\\d+)`, 'g');
  return stack.replace(frame, (text, line: string, column: string) => {
    return sourceOf(map, root, { line: Number(line), column: Number(column) }) ?? text;
  });
}

/** Line and column at which a bundle defines what it exports under a name. */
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
  return `${path} ${done} ${what}, which all nodes share with each other and with the simulator`;
}

/** Where a bundle names what it has changed, or else the object that it is of. */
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

/** What a place in a bundle is in its sources: `my-raft.ts:12:3`. */
function sourceOf(map: TraceMap, root: string, { line, column }: Place): string | undefined {
  const at = originalPositionFor(map, { line, column: column - 1 });
  if (at.source === null) return undefined;
  // Sources are URLs.
  const file = resolve(root, decodeURIComponent(at.source));
  return `${relative(process.cwd(), file)}:${at.line}:${at.column + 1}`;
}

/** A file of this package, wherever it is installed. */
export function packageFile(path: string): string {
  // From the sources as from dist/: the nearest folder upwards that holds package.json.
  for (let url = new URL('.', import.meta.url); ; url = new URL('..', url)) {
    const candidate = fileURLToPath(new URL('package.json', url));
    try {
      const { name } = JSON.parse(readFileSync(candidate, 'utf8')) as { name?: string };
      if (name === 'faultlab') return resolve(dirname(candidate), path);
    } catch {
      if (url.pathname === '/') throw new Error('the package.json of faultlab is missing');
    }
  }
}
