/** Compares the bugs that a chaos scenario finds per CPU second under each kind of load. */
import { Registry } from '../harness/define/registry.ts';
import { Target } from '../harness/run/node-target.ts';
import { sum } from '../harness/sum.ts';
import { loaders, packs, userModules } from '../scenarios/node-catalogue.ts';
import type { Table } from './table.ts';

const registry = new Registry(packs);

interface Sample {
  readonly cpuS: number;
  readonly events: number;
  readonly faults: number;
  readonly hasFailed: boolean;
}

interface Options {
  readonly count: number;
  /** If set, this correct solution runs instead of the known bugs. */
  readonly impl?: string;
}

interface Subject {
  readonly scenario: string;
  readonly bug?: string;
  readonly impl?: string;
}

async function sample(subject: Subject, load: string, count: number): Promise<Sample[]> {
  const spec = { ...subject, overrides: { params: { load } } };
  const target = await Target.open(registry, spec, userModules, loaders);
  const samples: Sample[] = [];
  for (let seed = 1; seed <= count; seed++) {
    const before = process.cpuUsage();
    const { result, plan } = await target.run({ from: { seed: String(seed) }, isTraced: false });
    const { user, system } = process.cpuUsage(before);
    const hasFailed = result.verdict !== 'pass';
    samples.push({
      cpuS: (user + system) / 1e6,
      events: result.events,
      faults: plan.faults.length,
      hasFailed,
    });
  }
  return samples;
}

/** Returns the runs up to the first failure, or all of them. */
function untilFailure(runs: readonly Sample[]): readonly Sample[] {
  return runs.slice(0, runs.findIndex(({ hasFailed }) => hasFailed) + 1 || runs.length);
}

export async function run(scenarios: string[], { count, impl }: Options): Promise<Table[]> {
  const subjects = scenarios.flatMap((scenario): Subject[] => {
    if (impl !== undefined) return [{ scenario, impl }];
    const bugs = registry.bugs.filter((bug) => bug.scenarios.includes(scenario));
    return bugs.map(({ id }) => ({ scenario, bug: id }));
  });
  if (subjects.length === 0) throw new Error('no known bug lists these scenarios; pass --impl');
  // Without a warm-up, the first kind of load would also pay for compiling the code.
  for (const subject of subjects) await sample(subject, 'steady', 1);
  const rows = [];
  for (const load of ['steady', 'drawn']) {
    const bySubject: Sample[][] = [];
    for (const subject of subjects) bySubject.push(await sample(subject, load, count));
    const all = bySubject.flat();
    const cpuS = sum(all, (one) => one.cpuS);
    rows.push([
      load,
      bySubject.filter((runs) => runs.some(({ hasFailed }) => hasFailed)).length,
      all.filter(({ hasFailed }) => hasFailed).length,
      sum(all, ({ events }) => events),
      cpuS,
      sum(bySubject.flatMap(untilFailure), (one) => one.cpuS),
      sum(all, ({ faults }) => faults) / cpuS,
    ]);
  }
  const columns = ['load', 'bugs found', 'failing runs', 'events', 'CPU s'];
  const code = impl ?? `${subjects.length} known bugs`;
  return [
    {
      title: `${scenarios.join(', ')} with ${code}, ${count} seeds each`,
      columns: [...columns, 'CPU s to the first failures', 'planned faults per CPU s'],
      rows,
    },
  ];
}
