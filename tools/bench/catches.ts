/** Counts the known bugs that the official tests, Faultlab's scenarios and a sweep catch. */
import { spawnSync } from 'node:child_process';
import { gradedTests, type GradedTest } from '../grade/grading.ts';
import { layersOf } from '../../scenarios/solution-exports.ts';
import { costOf } from '../grade/test-order.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { Fixture } from '../../framework/loader/load/node-fixture.ts';
import { sum } from '../../framework/common/sum.ts';
import { packs, userModules } from '../../scenarios/node-catalogue.ts';
import { ignoreUnusedLayer } from './finds.ts';
import { LABS } from './labs.ts';
import { withTempFolder } from './measure.ts';
import { overridesOf } from './mutants/trials.ts';
import type { Table } from './table.ts';

const registry = new Registry(packs);

/** Returns true if a run fails. An official test gets no access to the servers' state. */
async function fails(test: GradedTest, seed: number, bug?: string): Promise<boolean> {
  const { scenario, isOfficial } = test;
  const own = overridesOf(test);
  const isBlind = isOfficial && 'view' in registry.scenario(scenario).params.shape;
  const overrides = { ...own, params: { ...own.params, ...(isBlind && { view: false }) } };
  const fixture = await Fixture.open(registry, { scenario, bug, overrides }, userModules).catch(
    ignoreUnusedLayer,
  );
  const report = await fixture?.run({ from: { seed: String(seed) }, isTraced: false });
  return report !== undefined && report.result.verdict !== 'pass';
}

/** Runs one seed of each test after the other, the cheapest first, until the budget is spent. */
async function catches(
  tests: readonly GradedTest[],
  bug: string,
  budget: number,
): Promise<boolean> {
  for (let seed = 1, spent = 0; ; seed++) {
    for (const test of tests.toSorted((a, b) => costOf(a) - costOf(b))) {
      spent += costOf(test);
      if (spent > budget) return false;
      if ((await fails(test, seed, bug)) && !(await fails(test, seed))) return true;
    }
  }
}

function sweepCatches(lab: string, bug: string): Promise<boolean> {
  const args = [
    packageFile('cli/faultlab.js'),
    'sweep',
    lab,
    '--bug',
    bug,
    '--bail',
    '--no-shrink',
    '--json',
  ];
  return withTempFolder((cwd) => {
    const { status, stderr } = spawnSync(process.execPath, args, {
      cwd,
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
    if (status === null || status > 2)
      throw new Error(`the sweep with ${bug} broke off:\n${stderr}`);
    return status === 1;
  });
}

export async function run(): Promise<Table[]> {
  const [counts, misses]: [(string | number)[][], string[][]] = [[], []];
  for (const [i, lab] of LABS.entries()) {
    const labs = [String(i + 1)];
    const tests = gradedTests(packs, labs, layersOf(packs, labs));
    const suites = [true, false].map((is) => tests.filter(({ isOfficial }) => isOfficial === is));
    const budget = Math.max(...suites.map((suite) => sum(suite, costOf)));
    const bugs = registry.bugs.filter((bug) => bug.lab === i + 1).map(({ id }) => id);
    const judges = [
      ...suites.map((suite) => (bug: string) => catches(suite, bug, budget)),
      (bug: string) => sweepCatches(lab, bug),
    ];
    const missed = judges.map((): string[] => []);
    for (const bug of bugs)
      for (const [j, judge] of judges.entries()) if (!(await judge(bug))) missed[j]!.push(bug);
    counts.push([lab, bugs.length, budget, ...missed.map(({ length }) => bugs.length - length)]);
    misses.push([lab, ...missed.map((ids) => ids.join(' '))]);
  }
  const columns = ['official tests', "Faultlab's scenarios", 'default sweep'];
  return [
    { title: 'Known bugs caught', columns: ['lab', 'bugs', 'events', ...columns], rows: counts },
    { title: 'Known bugs missed', columns: ['lab', ...columns], rows: misses },
  ];
}
