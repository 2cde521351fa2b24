/**
 * Prints the order in which a grade's scenarios find the known bugs fastest. It greedily picks the
 * scenario whose first seed finds the most new bugs per unit of CPU time. The `beyond` list in each
 * lab's pack uses this order. Run `npm run bench:finds`, and add `-- 3` to select one lab.
 */
import { Registry } from '../harness/define/registry.ts';
import { gradedTests, layersOf, type GradedTest } from '../harness/grade/grading.ts';
import { Target } from '../harness/run/node-target.ts';
import { UserCodeError } from '../harness/user-code/user-code-error.ts';
import { packs, userModules } from '../scenarios/node-catalogue.ts';
import { overridesOf } from './mutants/trials.ts';
import { median } from './measure.ts';
import { formatTable } from './table.ts';

interface Finder {
  readonly name: string;
  /** Median CPU time of a passing run. */
  readonly ms: number;
  readonly found: readonly string[];
}

const registry = new Registry(packs);

async function finderOf(test: GradedTest): Promise<Finder> {
  const { name, lab, scenario } = test;
  const bugs = registry.specimens.filter((bug) => bug.lab === lab).map(({ id }) => id);
  const [found, times]: [string[], number[]] = [[], []];
  for (const specimen of [...bugs, undefined]) {
    const spec = { scenario, specimen, overrides: overridesOf(test) };
    const target = await Target.open(registry, spec, userModules).catch(unlessOfOtherLayers);
    if (target === undefined) continue;
    const before = process.cpuUsage();
    const { result } = await target.run({ from: { seed: '1' }, isTraced: false });
    if (result.verdict === 'pass') times.push(process.cpuUsage(before).user / 1000);
    else if (specimen === undefined) throw new Error(`ours fails ${name}: ${result.reason}`);
    else found.push(specimen);
  }
  return { name, ms: Math.max(1, median(times)), found };
}

function unlessOfOtherLayers(error: unknown): undefined {
  if (!(error instanceof UserCodeError)) throw error;
}

const chosen = process.argv.slice(2);
for (const lab of chosen.length > 0 ? chosen : ['1', '2', '3', '4', '5']) {
  const left: Finder[] = [];
  for (const test of gradedTests(packs, [lab], layersOf(packs, [lab]))) {
    const isOnce = registry.scenario(test.scenario).once === true;
    if (!test.isOfficial && !isOnce) left.push(await finderOf(test));
  }
  const known = new Set<string>();
  const news = ({ found }: Finder): string[] => found.filter((id) => !known.has(id));
  const rows = [[`lab ${lab}`, 'ms', 'bugs', 'new']];
  while (left.length > 0) {
    left.sort((a, b) => news(b).length / b.ms - news(a).length / a.ms || a.ms - b.ms);
    const next = left.shift()!;
    rows.push([
      next.name,
      ...[Math.round(next.ms), next.found.length, news(next).length].map(String),
    ]);
    for (const id of next.found) known.add(id);
  }
  process.stdout.write(`${formatTable(rows)}\n\n`);
}
