/**
 * Runs esbuild on a user's files as they arrive from other machines: in UTF-16, with imports
 * that rely on a case-insensitive file system, or next to a damaged package.json. The functions
 * also run as text in a child process, so they use no imports or module constants.
 */
import type * as esbuild from 'esbuild';

type Bundler = Pick<typeof esbuild, 'build' | 'stop'>;
/** Returns the text of a source file, as `decodeText` does. */
type Decoder = (bytes: Buffer) => string;
type Options = esbuild.BuildOptions & { absWorkingDir: string; metafile: true; write: false };

/** The result of a build. Each note describes an input that was not taken literally. */
export type Built = esbuild.BuildResult<Options> & { readonly notes: readonly string[] };

/**
 * Builds a bundle. If a package.json or tsconfig.json cannot be parsed, builds it without them.
 * @throws an error with esbuild's `errors`, also if the bundler dies or needs too much memory
 */
export async function buildSources(
  bundler: Bundler,
  options: Options,
  decode: Decoder,
): Promise<Built> {
  const notes = new Set<string>();
  const attempt = async (ignoresSettings: boolean): Promise<Built> => {
    const own = [importPlugin(options, notes, ignoresSettings), textPlugin(options, notes, decode)];
    const plugins = [...(options.plugins ?? []), ...own];
    const result = await buildWithinLimit(bundler, { ...options, plugins });
    return { ...result, notes: [...notes].toSorted() };
  };
  try {
    return await attempt(false);
  } catch (error) {
    const { errors = [] } = error as Partial<esbuild.BuildFailure>;
    const broken = errors.find(({ location, text }) =>
      /\b(package|[jt]sconfig[\w.-]*)\.json\b/.test(location?.file ?? text),
    );
    if (broken === undefined) throw error;
    const place = broken.location ? `${broken.location.file}:${broken.location.line}: ` : '';
    notes.add(`${place}${broken.text}. The code is loaded without package.json and tsconfig.json`);
    return await attempt(true);
  }
}

/** Runs one build. On Linux, kills the bundler if it needs too much memory or time. */
async function buildWithinLimit(
  bundler: Bundler,
  options: Options,
): Promise<esbuild.BuildResult<Options>> {
  const [maxMb, maxSeconds, tickMs] = [1024, 60, 50];
  // A bundler serves many builds, and only the CPU time of this one counts.
  const before = new Map(runningBundlers().map(({ pid, cpuSeconds }) => [pid, cpuSeconds]));
  let cause: string | undefined;
  const timer = setInterval(() => {
    for (const { pid, mb, cpuSeconds } of runningBundlers()) {
      const isLate = cpuSeconds - (before.get(pid) ?? 0) > maxSeconds;
      if (!isLate && mb <= maxMb) continue;
      cause = `needed more than ${isLate ? `${maxSeconds} s` : `${maxMb} MB of memory`}`;
      process.kill(pid, 'SIGKILL');
    }
  }, tickMs);
  try {
    return await bundler.build(options);
  } catch (error) {
    const { errors, message } = error as Partial<esbuild.BuildFailure>;
    if (errors !== undefined) throw error;
    // Make the next build start a new process.
    await bundler.stop();
    const text = `the bundler ${cause ?? `crashed (${message})`} on this code`;
    throw Object.assign(new Error(text), { errors: [{ text, location: null }] });
  } finally {
    clearInterval(timer);
  }
}

/** Returns this thread's esbuild processes, with the memory and the CPU time that each has used. */
function runningBundlers(): { pid: number; mb: number; cpuSeconds: number }[] {
  const { readFileSync } = process.getBuiltinModule('node:fs');
  try {
    const children = readFileSync('/proc/thread-self/children', 'utf8').match(/\d+/g) ?? [];
    return children.map(Number).flatMap((pid) => {
      const status = readFileSync(`/proc/${pid}/status`, 'utf8');
      const kb = /^Name:\s+esbuild$[^]*^VmRSS:\s+(\d+)/m.exec(status)?.[1];
      if (kb === undefined) return [];
      // Fields 14 and 15 are the user and system time, in hundredths of a second.
      const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ').slice(13, 15);
      return [{ pid, mb: Number(kb) / 1024, cpuSeconds: (Number(user) + Number(system)) / 100 }];
    });
  } catch {
    // The system has no /proc, or a child has just exited.
    return [];
  }
}

/** Gives esbuild only valid UTF-8. On other bytes, it can allocate memory without limit. */
function textPlugin(
  { absWorkingDir }: Options,
  notes: Set<string>,
  decode: Decoder,
): esbuild.Plugin {
  const { isUtf8 } = process.getBuiltinModule('node:buffer');
  const { readFileSync, statSync } = process.getBuiltinModule('node:fs');
  const paths = process.getBuiltinModule('node:path');
  const maxMb = 32;
  const load = ({ path }: esbuild.OnLoadArgs): esbuild.OnLoadResult | undefined => {
    const name = paths.relative(absWorkingDir, path);
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat === undefined) return undefined;
    if (!stat.isFile()) return { errors: [{ text: `${name} is not a regular file` }] };
    if (!/\.([cm]?[jt]sx?|json)$/i.test(path)) return undefined;
    if (stat.size > maxMb * 2 ** 20)
      return { errors: [{ text: `${name} is larger than ${maxMb} MB` }] };
    const bytes = readFileSync(path);
    if (isUtf8(bytes) && !bytes.subarray(0, 4).includes(0)) return undefined;
    const contents = decode(bytes);
    if (contents.includes('\0'))
      return {
        errors: [
          {
            text: `${name} is not UTF-8, or UTF-16 with a byte order mark; save it as UTF-8`,
          },
        ],
      };
    if (contents.includes('\uFFFD'))
      notes.add(`${name} is not valid UTF-8, so some of its characters are replaced`);
    return { contents, loader: 'default' };
  };
  return { name: 'text', setup: ({ onLoad }) => onLoad({ filter: /./, namespace: 'file' }, load) };
}

/**
 * Resolves a relative import as macOS and Windows do, if no file has its exact name.
 * @param ignoresSettings true to resolve the exact names too, because esbuild's own resolver reads
 * the package.json and tsconfig.json of every folder above a file
 */
function importPlugin(
  { absWorkingDir }: Options,
  notes: Set<string>,
  ignoresSettings: boolean,
): esbuild.Plugin {
  const paths = process.getBuiltinModule('node:path');
  const setup: esbuild.Plugin['setup'] = ({ onResolve, resolve }) =>
    onResolve({ filter: /^(\.\.?([\\/]|$)|\/|\w:\\)/ }, async (args) => {
      const { path, resolveDir, importer, kind } = args;
      if (kind === 'entry-point') return ignoresSettings ? { path } : undefined;
      if (args.pluginData === true || resolveDir.includes('node_modules')) return undefined;
      const { files, isExact } = importedFiles(resolveDir, path);
      const [file] = files;
      if (file === undefined || (isExact && !ignoresSettings)) return undefined;
      const names = files.map((one) => paths.relative(absWorkingDir, one)).join(' or ');
      if (files.length > 1)
        return { errors: [{ text: `"${path}" could mean ${names}; use the exact letter case` }] };
      if (!isExact) notes.add(`no file has the exact name "${path}", so ${names} is imported`);
      if (ignoresSettings) return { path: file };
      return await resolve(file, { resolveDir, importer, kind, pluginData: true });
    });
  return { name: 'imports', setup };
}

/** Returns the file that an import names exactly, or else all files with a similar spelling. */
function importedFiles(folder: string, path: string): { files: string[]; isExact: boolean } {
  const { readdirSync, statSync, existsSync } = process.getBuiltinModule('node:fs');
  const paths = process.getBuiltinModule('node:path');
  const endings = ['.tsx', '.ts', '.jsx', '.js', '.json', '/index.ts', '/index.js'];
  const spellings = [path, path.replace(/js(x?)$/, 'ts$1'), ...endings.map((end) => path + end)];
  const isFile = (file: string): boolean => existsSync(file) && !statSync(file).isDirectory();
  const exact = spellings.map((one) => paths.resolve(folder, one)).find(isFile);
  if (exact !== undefined) return { files: [exact], isExact: true };
  const similar = (parent: string, name: string): string[] => {
    if (/^\.{0,2}$/.test(name)) return [paths.join(parent, name)];
    const folded = name.normalize().toLowerCase();
    return (statSync(parent).isDirectory() ? readdirSync(parent) : [])
      .filter((entry) => entry.normalize().toLowerCase() === folded)
      .map((entry) => paths.join(parent, entry))
      .filter((entry) => existsSync(entry));
  };
  for (const spelling of spellings) {
    let found = [folder];
    for (const name of spelling.split(/[\\/]/)) found = found.flatMap((at) => similar(at, name));
    if (found.some(isFile)) return { files: found.filter(isFile).toSorted(), isExact: false };
  }
  return { files: [], isExact: false };
}

/** An expression that evaluates to {@link buildSources} in another process. */
export const BUILD_SOURCES_SCRIPT: string = `(() => {
  ${[buildWithinLimit, runningBundlers].join('\n')}
  ${[textPlugin, importPlugin, importedFiles].join('\n')}
  return ${String(buildSources)};
})()`;
