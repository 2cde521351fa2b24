/** Compares the CPU time in which two versions find the known bugs of labs 3 to 5. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Registry } from '../harness/define/registry.ts';
import { packageFile } from '../harness/files/node-package-file.ts';
import type * as Targets from '../harness/run/node-target.ts';
import { sum } from '../harness/sum.ts';
import type * as Catalogue from '../scenarios/node-catalogue.ts';
import { callInChild, time } from './measure.ts';
import type { Table } from './table.ts';

const MAX_SEEDS = 60;

interface Search {
  /** The bug's ID and the scenario's name. */
  readonly key: string;
  readonly cpuMs: number;
  readonly isFound: boolean;
}

/** Runs each scenario that a known bug of a lab lists, until a seed fails. */
export async function search(folder: string, lab: number): Promise<Search[]> {
  const load = (file: string): Promise<unknown> =>
    import(pathToFileURL(resolve(folder, 'dist', file)).href);
  const { packs, userModules } = (await load('scenarios/node-catalogue.js')) as typeof Catalogue;
  const { Target } = (await load('harness/run/node-target.js')) as typeof Targets;
  const registry = new Registry(packs);
  const searches: Search[] = [];
  for (const { id: bug, scenarios } of registry.bugs.filter((one) => one.lab === lab)) {
    for (const scenario of scenarios) {
      const target = await Target.open(registry, { scenario, bug, overrides: {} }, userModules);
      const { value: isFound, cpuMs } = await time(async () => {
        for (let seed = 1; seed <= MAX_SEEDS; seed++) {
          const { result } = await target.run({ from: { seed: String(seed) }, isTraced: false });
          if (result.verdict !== 'pass') return true;
        }
        return false;
      });
      searches.push({ key: `${bug} ${scenario}`, cpuMs, isFound });
    }
  }
  return searches;
}

/** @param baseline the folder of a built checkout */
export function run(baseline: string): Table[] {
  const rows = [];
  for (const lab of [3, 4, 5]) {
    const before = callInChild(import.meta.url, search, resolve(baseline), lab);
    const now = callInChild(import.meta.url, search, packageFile('.'), lab);
    const shared = (own: Search[], other: Search[]): Search[] =>
      own.filter(({ key }) => other.some((one) => one.key === key));
    const cells = [shared(before, now), shared(now, before)].flatMap((searches) => [
      searches.filter(({ isFound }) => isFound).length,
      sum(searches, ({ cpuMs }) => cpuMs) / 1000,
    ]);
    rows.push([String(lab), shared(now, before).length, ...cells]);
  }
  const columns = ['lab', 'searches', 'baseline: found', 'CPU s', 'this version: found', 'CPU s '];
  return [{ title: 'The known bugs in each scenario that both versions list', columns, rows }];
}
