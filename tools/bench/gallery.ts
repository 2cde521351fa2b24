/** Measures how often and how soon the default search finds each bug of examples/gallery. */
import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { isAsExpected } from '../../framework/definitions/judge/result.ts';
import { makePlan, startOfSearch } from '../../framework/harness/run/make-plan.ts';
import { Origin } from '../../framework/harness/search/origin.ts';
import type { Runner } from '../../framework/harness/search/runner.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import { searchRuns, strategyNames } from '../../framework/harness/search/search.ts';
import type { testProperty } from '../testing/property/node-property.ts';
import { runInTest } from '../testing/run/node-run-plan.ts';
import { SearchBudget } from '../testing/property/node-search-budget.ts';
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
  /** The name of a strategy to leave out. */
  readonly without?: string;
}

interface Attempt {
  /** The check that failed. Undefined if the budget ran out first. */
  readonly check?: string | undefined;
  readonly strategy?: string | undefined;
  readonly runs: number;
  readonly cpuMs: number;
}

/** A protocol of the gallery, compiled against one checkout of Faultlab. */
interface Compiled {
  readonly scenario: Scenario;
  readonly testProperty: typeof testProperty;
}

/** Searches as `testProperty` does with this seed, but ends at the first failure. */
export async function attempt(url: string, seed: number, options: Options): Promise<Attempt> {
  const { fixed = false, without } = options;
  const { scenario } = (await import(url)) as Compiled;
  const runner: Runner = { run: (plan, how) => runInTest(scenario, plan, {}, how), without };
  const budget = new SearchBudget(undefined, undefined);
  let runs = 0;
  const { value: last, cpuMs } = await time(async () => {
    const draw = (from: string): Plan =>
      startOfSearch(scenario, makePlan(scenario, from, { params: { fixed } }));
    let origin: Origin | undefined;
    for (let number = 1; ; number++) {
      const first = draw(`${seed}-${number}`);
      origin ??= new Origin(first);
      for await (const one of searchRuns(first, runner, { origin, number, draw })) {
        const { result } = one.run;
        runs++;
        if (!isAsExpected(result) || !budget.spend(result, false)) return one.run;
      }
    }
  });
  const { check } = last.result;
  return { check, strategy: check && (last.plan.strategy ?? 'no faults'), runs, cpuMs };
}

/** Returns true if `testProperty` finds a violation. It works with any version of Faultlab. */
export async function findsViolation(url: string, seed: number): Promise<boolean> {
  const compiled = (await import(url)) as Compiled;
  return await compiled
    .testProperty(compiled.scenario, { seed, regressions: false, quiet: true })
    .then(
      () => false,
      (error: unknown) => /^VIOLATION/m.test(String(error)),
    );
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

async function findRow(name: string, options: Options): Promise<Cell[]> {
  const { attempts } = options;
  const all = await withCompiled(name, packageFile('.'), (url) =>
    Array.from({ length: attempts }, (_, i) =>
      callInChild(import.meta.url, attempt, url, i + 1, options),
    ),
  );
  const found = all.filter(({ check }) => check !== undefined);
  const finders = [...Map.groupBy(found, ({ strategy }) => strategy)].map(
    ([strategy, some]) => `${some.length} ${strategy}`,
  );
  const medians = [medianBy(all, ({ runs }) => runs), medianBy(all, ({ cpuMs }) => cpuMs / 1000)];
  return [name, `${found.length} of ${attempts}`, ...medians, finders.join(', ')];
}

/** The baseline must support the protocol's settings, or this throws. */
async function baselineRow(name: string, baseline: string, attempts: number): Promise<Cell[]> {
  const measure = (checkout: string): Promise<{ finds: number; speed: number }> =>
    withCompiled(name, checkout, (url) => {
      const seeds = Array.from({ length: attempts }, (_, i) => i + 1);
      const finding = seeds.filter((seed) =>
        callInChild(import.meta.url, findsViolation, url, seed),
      );
      return { finds: finding.length, speed: callInChild(import.meta.url, runsPerSecond, url) };
    });
  const [own, other] = [await measure(packageFile('.')), await measure(baseline)];
  return [name, own.finds, other.finds, own.speed, other.speed, own.speed / other.speed];
}

export async function run(chosen: readonly string[], options: Options): Promise<Table[]> {
  const files = readdirSync(GALLERY).filter((file) => file.endsWith(SUFFIX));
  const names = chosen.length > 0 ? chosen : files.map((file) => file.slice(0, -SUFFIX.length));
  const { baseline, without, attempts } = options;
  if (without !== undefined && !strategyNames.includes(without)) {
    throw new Error(`unknown strategy "${without}"; use one of: ${strategyNames.join(', ')}`);
  }
  const table: Table =
    baseline === undefined
      ? {
          title: 'The default search, until its first failure. Each attempt is a new process.',
          columns: ['protocol', 'failed', 'median runs', ['median CPU s', 1], 'found by'],
          rows: await Promise.all(names.map((name) => findRow(name, options))),
        }
      : {
          title: `Finds in ${attempts} searches, and runs per CPU second on the corrected protocol`,
          columns: ['protocol', 'finds', 'baseline', 'runs/s', 'baseline', ['ratio', 2]],
          rows: await Promise.all(names.map((name) => baselineRow(name, baseline, attempts))),
        };
  return [table];
}
