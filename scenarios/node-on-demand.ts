import type { Pack } from '../harness/define/pack.ts';
import type { CatalogueFor } from '../harness/workers/node-worker.ts';
import { loaders, userModules } from './node-user-modules.ts';

/** The folders of the labs, by what the names of their scenarios begin with. */
const labs: Readonly<Record<string, string>> = {
  mapreduce: 'lab1-mapreduce',
  kv: 'lab2-kv',
  lock: 'lab2-kv',
  raft: 'lab3-raft',
  rsm: 'lab4-kvraft',
  kvraft: 'lab4-kvraft',
  shardkv: 'lab5-shardkv',
};

/** The same of those systems whose scenarios are not called after their folder. */
const systems: Readonly<Record<string, string>> = {
  chain: 'chain-replication',
  craq: 'chain-replication',
  '2pc': 'two-phase-commit',
};

/** The pack that has a scenario of this name, if the name tells which it is. */
export async function packWith(scenario: string): Promise<Pack | undefined> {
  const [word = ''] = scenario.split('/');
  const lab = labs[word];
  try {
    const exported = (await (lab === undefined
      ? import(`../systems/${systems[word] ?? word}/pack.ts`)
      : import(`./${lab}/pack.ts`))) as Readonly<Record<string, Pack>>;
    const packs = Object.values(exported);
    return packs.find(({ scenarios }) => scenarios.some(({ name }) => name === scenario));
  } catch {
    // There is no such folder. Or its pack is broken, and whoever loads all of them is told why.
    return undefined;
  }
}

/** Most runs need one pack: to load all of them takes longer than a small run. */
export const catalogueFor: CatalogueFor = async (spec) => {
  const { scenario, impl, specimen, packs } = spec ?? {};
  const own = scenario !== undefined && packs === undefined ? await packWith(scenario) : undefined;
  // Labs 4 and 5 take layers of the labs before them, whose packs say what those must give.
  const pack = impl !== undefined && (own?.lab ?? 0) > 3 ? undefined : own;
  const hasSpecimen =
    specimen === undefined ||
    pack?.specimens.some(({ id, edit }) => id === specimen.toUpperCase() && edit === undefined);
  return pack !== undefined && hasSpecimen === true
    ? { packs: [pack], userModules, loaders }
    : await import('./node-catalogue.ts');
};
