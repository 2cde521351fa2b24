/**
 * Reports the files that Faultlab has bundled to Vitest's watch mode and coverage. Vitest does not
 * know them, because no test imports them.
 */
import { existsSync, readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import { pathToFileURL } from 'node:url';
import { describeThrown } from '../sim/index.ts';
import { onScript, type BundleScript } from '../nodejs/load/bundle-script.ts';
import { onInputs } from '../nodejs/load/inputs.ts';
import { countsBySource, rangesOf, type SourceCounts } from './node-bundle-coverage.ts';
import { vitestWorker, type FetchedModule, type VitestWorker } from './node-vitest.ts';
import { warnOnce } from './node-warning.ts';

/** The inputs of all bundles of this thread. A later test file may reuse a bundle. */
const inputs = new Set<string>();

/** The pairs of test file and input that Vitest knows. */
const watched = new Set<string>();

/** The scripts that V8 has not reported yet, and the others by V8's ID. */
const newScripts: BundleScript[] = [];
const scripts = new Map<string, BundleScript>();

const isUsers = (file: string): boolean => !/[/\\]node_modules[/\\]/.test(file);

/** Returns the name of Vitest's coverage provider, or undefined if coverage is off. */
export function coverageProvider(): string | undefined {
  const coverage = vitestWorker()?.config.coverage;
  return coverage?.enabled === true ? coverage.provider : undefined;
}

/** Waits for work that may bundle files, and then reports them, even if the work has failed. */
export async function reportingFiles<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } finally {
    await reportBundledFiles();
  }
}

async function reportBundledFiles(): Promise<void> {
  const worker = vitestWorker();
  if (worker?.filepath === undefined || inputs.size === 0) return;
  const { filepath, config, rpc } = worker;
  const provider = coverageProvider();
  if (provider !== undefined && provider !== 'v8') {
    warnOnce(
      `The coverage provider "${provider}" does not see the code that loadScenario, ` +
        'loadImplementation or nodeProgram loads. To include that code, use the provider "v8".',
    );
  }
  if (!config.watch) return;
  const added = [...inputs].filter((file) => !watched.has(`${filepath}\n${file}`));
  for (const file of added) watched.add(`${filepath}\n${file}`);
  await Promise.all(added.map((file) => rpc.ensureModuleGraphEntry(file, filepath))).catch(
    (error: unknown) => warnOnce(`Loaded files are not watched: ${describeThrown(error).message}`),
  );
}

/** Extends each result of V8's profiler, because Vitest has no interface for more coverage. */
function extendCoverage(): void {
  const prototype = Session.prototype as {
    post(method: string, params?: object): Promise<unknown>;
  };
  const { post } = prototype;
  prototype.post = async function (method, params) {
    const reply = await post.call(this, method, params);
    if (method !== 'Profiler.takePreciseCoverage') return reply;
    const { result } = reply as Profiler.TakePreciseCoverageReturnType;
    for (const [file, counts] of countsByFile(result)) {
      await coverageOf(file, counts, vitestWorker()!).then(
        (coverage) => result.push(coverage),
        (error: unknown) => warnOnce(`${file} has no coverage: ${describeThrown(error).message}`),
      );
    }
    return reply;
  };
}

function countsByFile(result: readonly Profiler.ScriptCoverage[]): Map<string, SourceCounts[]> {
  const byFile = new Map<string, SourceCounts[]>();
  for (const { scriptId, url, functions } of result.toSorted((a, b) => +a.scriptId - +b.scriptId)) {
    // The first report of a script starts with a range that spans all of it.
    const length = functions[0]?.ranges[0]?.endOffset;
    const at = newScripts.findIndex((s) => url.endsWith(s.filename) && s.source.length === length);
    if (at !== -1) scripts.set(scriptId, newScripts.splice(at, 1)[0]!);
    if (!scripts.has(scriptId)) continue;
    for (const [file, counts] of countsBySource(scripts.get(scriptId)!, functions)) {
      if (isUsers(file) && /\.[cm]?[jt]sx?$/.test(file) && existsSync(file))
        byFile.set(file, [...(byFile.get(file) ?? []), counts]);
    }
  }
  return byFile;
}

/** Returns the coverage that V8 would have reported if Vitest had imported the file. */
async function coverageOf(
  file: string,
  counts: readonly SourceCounts[],
  { rpc, environment, moduleExecutionInfo }: VitestWorker,
): Promise<Profiler.ScriptCoverage> {
  const path = file.replaceAll('\\', '/');
  // If the test has imported the file too, Vitest expects the offsets to include its own wrapper.
  const shift = moduleExecutionInfo.get(path)?.startOffset ?? 0;
  // With a query, Vitest adds these counts to those of the imported file instead of mixing them.
  const query = `?faultlab=${shift}`;
  const name = environment.viteEnvironment ?? environment.name;
  const { code, map } = textOf(await rpc.fetch(path + query, undefined, name));
  const ranges = [
    { startOffset: 0, endOffset: shift + code.length, count: 1 },
    ...rangesOf(code, map, counts).map((range) => ({
      startOffset: shift + range.startOffset,
      endOffset: shift + range.endOffset,
      count: range.count,
    })),
  ];
  const functions = [{ functionName: '', isBlockCoverage: true, ranges }];
  return { scriptId: '0', url: pathToFileURL(file).href + query, functions };
}

/** Vitest 4 appends a source map to the code as a data URL. Vitest 5 sends or appends its JSON. */
function textOf({ code: sent, tmp, sourceMap }: FetchedModule): { code: string; map: string } {
  const code = sent ?? (tmp === undefined ? '' : readFileSync(tmp, 'utf8'));
  const comment = /^\/\/# (?:sourceMappingURL=data:.*base64,(.+)|vitestSourceMap=(.+))$/gm;
  const [, base64 = '', json] = [...code.matchAll(comment)].at(-1) ?? [];
  const map = sourceMap ?? json ?? Buffer.from(base64, 'base64').toString();
  if (map === '') throw new Error('Vitest has not provided its source map');
  return { code, map };
}

if (vitestWorker() !== undefined)
  onInputs((paths) => paths.filter(isUsers).forEach((path) => inputs.add(path)));
if (coverageProvider() === 'v8') {
  onScript((script) => newScripts.push(script));
  extendCoverage();
}
