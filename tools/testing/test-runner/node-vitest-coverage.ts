/** Adds the files that Faultlab has bundled to Vitest's coverage. */
import { existsSync, readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import { pathToFileURL } from 'node:url';
import { describeThrown } from '../../../sim/index.ts';
import { installedVitest } from '../../../framework/loader/user-code/node-vitest-module.ts';
import { onScript, type BundleScript } from '../../../framework/nodejs/load/bundle-script.ts';
import { packageOf } from '../../../framework/nodejs/runtime/call-sites.ts';
import { countsBySource, rangesOf, type SourceCounts } from './node-bundle-coverage.ts';
import { vitestWorker, type FetchedModule, type VitestWorker } from './node-vitest.ts';
import { warnOnce } from './node-warning.ts';

/** The scripts that V8 has not reported yet, and the others by V8's ID. */
const newScripts: BundleScript[] = [];
const scripts = new Map<string, BundleScript>();

/** Starts to measure bundles, unless this version or mode of Vitest has not been tested. */
export function measureBundles({ config }: VitestWorker): void {
  const obstacle = coverageObstacle(config, installedVitest(config.root)?.version);
  if (obstacle === undefined) extendCoverage();
  onScript((script) => (obstacle === undefined ? newScripts.push(script) : warnOfGap(obstacle)));
}

/** Returns the reason why bundles cannot be measured, if there is one. */
export function coverageObstacle(
  { coverage, pool, experimental }: Omit<VitestWorker['config'], 'root' | 'watch'>,
  version: string = 'unknown',
): string | undefined {
  if (coverage?.provider !== 'v8') return `the provider is "${coverage?.provider}" instead of "v8"`;
  if (!/^[45]\./.test(version)) return `Vitest's version is ${version} instead of 4 or 5`;
  if (!['forks', 'threads'].includes(pool))
    return `the pool is "${pool}" instead of "forks" or "threads"`;
  return experimental?.viteModuleRunner === false ? 'viteModuleRunner is off' : undefined;
}

function warnOfGap(reason: string): void {
  warnOnce(
    'Coverage leaves out the code that loadScenario, loadImplementation or nodeProgram loads, ' +
      `because ${reason}.`,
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
    await addBundledFiles(result).catch((error: unknown) =>
      warnOfGap(`Faultlab failed to read it: ${describeThrown(error).message}`),
    );
    return reply;
  };
}

async function addBundledFiles(result: Profiler.ScriptCoverage[]): Promise<void> {
  for (const [file, counts] of countsByFile(result)) {
    await coverageOf(file, counts, vitestWorker()!).then(
      (coverage) => result.push(coverage),
      (error: unknown) => warnOnce(`${file} has no coverage: ${describeThrown(error).message}`),
    );
  }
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
      if (packageOf(file) === undefined && /\.[cm]?[jt]sx?$/.test(file) && existsSync(file))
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
  // Vitest merges test files by adding up the functions with equal bounds. Each range is therefore
  // a function of its own, and Vitest never has to split or nest ranges.
  const functions = ranges.map((range) => ({
    functionName: '',
    isBlockCoverage: true,
    ranges: [range],
  }));
  return { scriptId: '0', url: pathToFileURL(file).href + query, functions };
}

/** Returns a module's code, and its source map, which Vitest either sends or appends. */
function textOf({ code: sent, tmp, sourceMap }: FetchedModule): { code: string; map: string } {
  const code = sent ?? (tmp === undefined ? '' : readFileSync(tmp, 'utf8'));
  const map = sourceMap ?? /\n\/\/# vitestSourceMap=(.+)$/.exec(code)?.[1];
  if (map === undefined) throw new Error('Vitest has not provided its source map');
  return { code, map };
}
