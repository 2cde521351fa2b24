/** Compiles the student's files in memory, with the WebAssembly build of the command's bundler. */
import * as esbuild from 'esbuild-wasm';
import {
  bundleOf,
  bundleOptions,
  loadError,
  resolution,
  type Bundle,
} from '../../../../framework/loader/user-code/compile.ts';
import {
  declaredExports,
  type DeclaredExport,
} from '../../../../framework/loader/user-code/declared-exports.ts';
import type { Entry, SourceFolder } from '../../../../framework/loader/user-code/layer-files.ts';
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import { NODE_USE } from '../../../../framework/nodejs/runtime/global-names.ts';
import type { Files } from '../../page-data.ts';
import { placeInBundle } from '../bundle-place.ts';
import { modules } from '../modules.ts';
import { folderOf, projectPath, spellingsOf } from '../paths.ts';

/** The replacements for the globals of Node.js that the command simulates and the page does not. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/^(Date|performance)/, 'env.now()'],
  [/^Math\.random/, 'env.random.between(lo, hi)'],
  [/^crypto/, 'env.random'],
  [/^(set|clear)(Timeout|Interval|Immediate)/, 'env.setTimer or env.sleep'],
  [/^localeCompare/, '< and >'],
];

/** A bundle or an error, and the text of the files from which it was built. */
interface Built {
  readonly inputs: ReadonlyMap<string, string | undefined>;
  readonly bundle: Promise<Bundle>;
}

export class Bundler {
  readonly ready: Promise<void>;
  /** The last build of each entry, and the last parse of each file. */
  private readonly built = new Map<string, Built>();
  private readonly parsed = new Map<string, { text: string; exports: DeclaredExport[] }>();
  private readonly inputs = new WeakMap<Bundle, Built['inputs']>();

  constructor(wasmUrl: string) {
    this.ready = esbuild.initialize({ wasmURL: wasmUrl, worker: false });
  }

  async folderOf(files: Files): Promise<SourceFolder> {
    await this.ready;
    const exports = [];
    for (const [file, text] of Object.entries(files)) {
      if (this.parsed.get(file)?.text !== text)
        this.parsed.set(file, { text, exports: await declaredExports(text, esbuild) });
      exports.push(...this.parsed.get(file)!.exports.map((one) => ({ ...one, file })));
    }
    return { name: 'your code', exports, pathOf: (file) => file };
  }

  /**
   * Returns the same object until one of the entry's files changes.
   * @throws UserCodeError if the code cannot be compiled, or needs Node.js
   */
  async bundle(files: Files, entry: Entry): Promise<Bundle> {
    await this.ready;
    const key = entry.source ?? entry.file;
    const known = this.built.get(key);
    // The inputs are complete only when the build has ended.
    await known?.bundle.catch(() => {});
    if (known && [...known.inputs].every(([path, text]) => textOf(files, path) === text))
      return await known.bundle;
    const inputs = new Map<string, string | undefined>();
    const bundle = build(entry, (path) => inputs.set(path, textOf(files, path)).get(path));
    this.built.set(key, { inputs, bundle });
    this.inputs.set(await bundle, inputs);
    return await bundle;
  }

  /** Returns the files that were compiled into a result of {@link bundle}. */
  filesOf(bundle: Bundle): Files {
    const read = [...this.inputs.get(bundle)!].toSorted(([a], [b]) => (a < b ? -1 : 1));
    return Object.fromEntries(read.filter((one): one is [string, string] => one[1] !== undefined));
  }
}

function textOf(files: Files, path: string): string | undefined {
  return Object.hasOwn(files, path) ? files[path] : undefined;
}

async function build(
  { file, source }: Entry,
  read: (path: string) => string | undefined,
): Promise<Bundle> {
  const folder = folderOf(file);
  const name = source === undefined ? file : 'your code';
  const entry =
    source === undefined
      ? { entryPoints: [`/${file}`] }
      : { stdin: { contents: source, resolveDir: folder } };
  const plugins = [resolution(Object.keys(modules), () => false), inMemory(read)];
  const result = await esbuild
    .build({ ...entry, ...bundleOptions(folder, true), plugins })
    .catch(async (error: unknown) => {
      throw await loadError(error, name, esbuild);
    });
  const bundle = bundleOf(result, folder);
  rejectNodeGlobals(bundle);
  return bundle;
}

function inMemory(read: (path: string) => string | undefined): esbuild.Plugin {
  return {
    name: 'files',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /./ }, ({ path, resolveDir }) => {
        if (!/^[./]/.test(path))
          return { errors: [{ text: `cannot import "${path}": this page has no npm packages` }] };
        const exact = projectPath(resolveDir, path);
        const found = spellingsOf(exact).find((one) => read(one) !== undefined);
        return found === undefined
          ? { errors: [{ text: `there is no file ${exact}` }] }
          : { path: `/${found}` };
      });
      onLoad({ filter: /./ }, ({ path }) => ({
        contents: read(path.slice(1))!,
        loader: 'default',
      }));
    },
  };
}

/** @throws UserCodeError with the first line that uses a global of Node.js */
function rejectNodeGlobals(bundle: Bundle): void {
  const { code } = bundle;
  const use = NODE_USE.exec(code);
  if (use === null) return;
  const name = use[1] ?? use[2]!;
  const lines = code.slice(0, use.index).split('\n');
  const at = placeInBundle(bundle, { line: lines.length, column: lines.at(-1)!.length });
  const place = at === undefined ? 'Your code' : `${at.path}:${at.line}`;
  const instead = ADVICE.find(([pattern]) => pattern.test(name))?.[1] ?? 'env';
  throw new UserCodeError(
    `${place} uses ${name}, which the faultlab command simulates but this page cannot. ` +
      `Use ${instead} instead, or export your project.`,
  );
}
