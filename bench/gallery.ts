/** Measures how often and how soon the default search finds each bug of examples/gallery. */
import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';
import type { Scenario } from '../harness/define/scenario.ts';
import { packageFile } from '../harness/files/node-package-file.ts';
import { isAsExpected } from '../harness/judge/result.ts';
import { makePlan } from '../harness/run/make-plan.ts';
import { searchRuns, type Runner } from '../harness/search/search.ts';
import type { testProperty } from '../testing/node-property.ts';
import { runInTest } from '../testing/node-run-plan.ts';
import { SearchBudget } from '../testing/node-search-budget.ts';
import { callInChild, medianBy, time, withTempFolder } from './measure.ts';
import type { Cell, Table } from './table.ts';

const GALLERY = packageFile('examples/gallery');
const SUFFIX = '.scenario.ts';

/** The number of runs over which the speed of a search is measured. */
const SPEED_RUNS = 1000;

interface Options {
  readonly attempts: number;
  readonly fixed?: boolean;
  readonly baseline?: string;
}

interface Attempt {
  /** The check that failed. Undefined if the budget ran out first. */
  readonly check?: string | undefined;
  readonly runs: number;
  readonly cpuMs: number;
}

/** A protocol of the gallery, compiled against one checkout of Faultlab. */
interface Compiled {
  readonly scenario: Scenario;
  readonly testProperty: typeof testProperty;
}

/** Searches as `testProperty` does with this seed, but ends at the first failure. */
export async function attempt(url: string, seed: number, fixed: boolean): Promise<Attempt> {
  const { scenario } = (await import(url)) as Compiled;
  const runner: Runner = { run: (plan, how) => runInTest(scenario, plan, {}, how) };
  const budget = new SearchBudget(undefined, undefined);
  let runs = 0;
  const { value: check, cpuMs } = await time(async () => {
    for (let n = 1; ; n++) {
      const first = makePlan(scenario, `${seed}-${n}`, { params: { fixed } });
      for await (const one of searchRuns(first, runner)) {
        const { result } = one.run;
        runs++;
        if (!isAsExpected(result) || !budget.spend(result, false)) return result.check;
      }
    }
  });
  return { check, runs, cpuMs };
}

export async function runsPerSecond(url: string): Promise<number> {
  const compiled = (await import(url)) as Compiled;
  const options = {
    seed: 1,
    runs: SPEED_RUNS,
    params: { fixed: true },
    regressions: false,
    quiet: true,
  } as const;
  const { cpuMs } = await time(() => compiled.testProperty(compiled.scenario, options));
  return (1000 * SPEED_RUNS) / cpuMs;
}

/** Passes the URL of a {@link Compiled} module to `work`. */
function withCompiled<T>(name: string, checkout: string, work: (url: string) => T): Promise<T> {
  return withTempFolder((folder) => {
    mkdirSync(join(folder, 'node_modules'));
    symlinkSync(resolve(checkout), join(folder, 'node_modules/faultlab'), 'junction');
    const contents = `export { default as scenario } from './${name}${SUFFIX}';
      export { testProperty } from 'faultlab/testing';`;
    const outfile = join(folder, 'protocol.mjs');
    const stdin = { contents, resolveDir: GALLERY };
    buildSync({ stdin, outfile, bundle: true, format: 'esm', external: ['faultlab'] });
    return work(pathToFileURL(outfile).href);
  });
}

async function findRow(name: string, { attempts, fixed = false }: Options): Promise<Cell[]> {
  const all = await withCompiled(name, packageFile('.'), (url) =>
    Array.from({ length: attempts }, (_, i) =>
      callInChild(import.meta.url, attempt, url, i + 1, fixed),
    ),
  );
  const checks = all.flatMap(({ check }) => check ?? []);
  const medians = [medianBy(all, ({ runs }) => runs), medianBy(all, ({ cpuMs }) => cpuMs / 1000)];
  return [name, `${checks.length} of ${attempts}`, ...medians, [...new Set(checks)].join(', ')];
}

async function speedRow(name: string, baseline: string): Promise<Cell[]> {
  const speedOf = (checkout: string): Promise<number> =>
    withCompiled(name, checkout, (url) => callInChild(import.meta.url, runsPerSecond, url));
  const [own, other] = [await speedOf(packageFile('.')), await speedOf(baseline)];
  return [name, own, other, own / other];
}

export async function run(chosen: readonly string[], options: Options): Promise<Table[]> {
  const files = readdirSync(GALLERY).filter((file) => file.endsWith(SUFFIX));
  const names = chosen.length > 0 ? chosen : files.map((file) => file.slice(0, -SUFFIX.length));
  const { baseline } = options;
  const table: Table =
    baseline === undefined
      ? {
          title: 'The default search, until its first failure. Each attempt is a new process.',
          columns: ['protocol', 'failed', 'median runs', ['median CPU s', 1], 'check'],
          rows: await Promise.all(names.map((name) => findRow(name, options))),
        }
      : {
          title: `Runs per CPU second in a search of ${SPEED_RUNS} runs of the corrected protocol`,
          columns: ['protocol', 'this version', 'baseline', ['ratio', 2]],
          rows: await Promise.all(names.map((name) => speedRow(name, baseline))),
        };
  return [table];
}
