/**
 * Computes the best order for the scenarios that `faultlab grade` runs in addition to the course's
 * tests, so that known bugs are found as early as possible. It repeatedly picks the scenario whose
 * first seed finds the most new bugs per unit of CPU time. Each lab's `test-table.ts` uses this
 * order.
 */
import { Registry } from '../../framework/pack/registry.ts';
import { gradedTests, type GradedTest } from '../grade/grading.ts';
import { layersOf } from '../../scenarios/solution-exports.ts';
import { Fixture } from '../../framework/loader/load/node-fixture.ts';
import { UserCodeError } from '../../framework/common/user-code-error.ts';
import { packs, userModules } from '../../scenarios/node-catalogue.ts';
import { overridesOf } from './mutants/trials.ts';
import { median } from './measure.ts';
import type { Table } from './table.ts';

interface ScenarioYield {
  readonly name: string;
  /** Median CPU time of a passing run. */
  readonly ms: number;
  /** The ids of the known bugs that fail this scenario with seed 1. */
  readonly found: readonly string[];
}

const registry = new Registry(packs);

async function measureScenario(test: GradedTest): Promise<ScenarioYield> {
  const { name, lab, scenario } = test;
  const bugs = registry.bugs.filter((bug) => bug.lab === lab).map(({ id }) => id);
  const [found, times]: [string[], number[]] = [[], []];
  for (const bug of [...bugs, undefined]) {
    const spec = { scenario, bug, overrides: overridesOf(test) };
    const fixture = await Fixture.open(registry, spec, userModules).catch(ignoreUnusedLayer);
    if (fixture === undefined) continue;
    const before = process.cpuUsage();
    const { result } = await fixture.run({ from: { seed: '1' }, isTraced: false });
    if (result.verdict === 'pass') times.push(process.cpuUsage(before).user / 1000);
    else if (bug === undefined)
      throw new Error(`the reference implementation fails ${name}: ${result.reason}`);
    else found.push(bug);
  }
  return { name, ms: Math.max(1, median(times)), found };
}

/**
 * Ignores a `UserCodeError`, which `Fixture.open` throws if the scenario does not use the component
 * that the bug replaces. Rethrows errors of other classes.
 */
export function ignoreUnusedLayer(error: unknown): undefined {
  if (!(error instanceof UserCodeError)) throw error;
}

async function rankScenarios(lab: string): Promise<Table> {
  const remaining: ScenarioYield[] = [];
  for (const test of gradedTests(packs, [lab], layersOf(packs, [lab]))) {
    const isOnce = registry.scenario(test.scenario).once === true;
    if (!test.isOfficial && !isOnce) remaining.push(await measureScenario(test));
  }
  const known = new Set<string>();
  const newBugs = ({ found }: ScenarioYield): string[] => found.filter((id) => !known.has(id));
  const rows = [];
  while (remaining.length > 0) {
    remaining.sort((a, b) => newBugs(b).length / b.ms - newBugs(a).length / a.ms || a.ms - b.ms);
    const next = remaining.shift()!;
    rows.push([next.name, next.ms, next.found.length, newBugs(next).length]);
    for (const id of next.found) known.add(id);
  }
  return {
    title: `Lab ${lab}: scenarios in the order that finds the known bugs fastest, with seed 1`,
    columns: ['scenario', 'CPU ms', 'bugs found', 'not found by earlier rows'],
    rows,
  };
}

export async function run(labs: readonly string[]): Promise<Table[]> {
  const tables = [];
  for (const lab of labs) tables.push(await rankScenarios(lab));
  return tables;
}
