import { runnableScenarios } from '../framework/pack/registry.ts';
import { withoutAlias } from '../framework/definitions/define/lab-alias.ts';
import { mainScenarioOf, type Pack } from '../framework/pack/pack.ts';
import { isPath, type PacksOfFile } from '../framework/loader/load/node-load-fixture.ts';
import type { CatalogueFor } from '../framework/loader/workers/node-worker.ts';
import { courseLayers } from './lab-components.ts';
import { loaders, userModules } from './node-user-modules.ts';

/** Maps the prefix of a scenario name to the folder of its lab. */
const labs: Readonly<Record<string, string>> = {
  tasks: 'lab0-tasks',
  mapreduce: 'lab1-mapreduce',
  kv: 'lab2-kv',
  lock: 'lab2-kv',
  raft: 'lab3-raft',
  rsm: 'lab4-kvraft',
  kvraft: 'lab4-kvraft',
  shardkv: 'lab5-shardkv',
};

/** Maps the prefix of a scenario name to its folder under `systems/`, where the two differ. */
const systems: Readonly<Record<string, string>> = {
  chain: 'chain-replication',
  craq: 'chain-replication',
  '2pc': 'two-phase-commit',
  ct: 'certificate-transparency',
  hdfs: 'gfs',
};

/**
 * Loads the pack that defines `scenario`. Returns undefined if its prefix identifies no such pack.
 */
export async function packWith(given: string): Promise<Pack | undefined> {
  const scenario = withoutAlias(given);
  const [word = ''] = scenario.split('/');
  const lab = labs[word];
  try {
    const exported = (await (lab === undefined
      ? import(`../systems/${systems[word] ?? word}/system.ts`)
      : import(`./${lab}/pack.ts`))) as Readonly<Record<string, Pack>>;
    const packs = Object.values(exported);
    const main = packs.find((pack) => mainScenarioOf(pack, scenario) !== undefined);
    return (
      main ?? packs.find((pack) => runnableScenarios(pack).some(({ name }) => name === scenario))
    );
  } catch {
    // The folder does not exist, or its pack is broken. In the second case the error is reported
    // when the caller falls back to loading all packs.
    return undefined;
  }
}

/**
 * Loads the smallest set of packs that can run `scenario`. Returns undefined if only the whole
 * catalogue can tell which packs those are.
 */
async function packsFor(scenario: string, hasImpl: boolean): Promise<readonly Pack[] | undefined> {
  const own = await packWith(scenario);
  // A user's lab 4 or 5 can include layers of earlier labs, whose packs define the exports.
  if (own !== undefined && !(hasImpl && (own.lab ?? 0) > 3)) return [own];
  if (own === undefined && !scenario.startsWith('Test')) return undefined;
  const { labPacks } = await import('./labs.ts');
  const isOfficial = labPacks.some(({ scenarios }) => scenarios.some((s) => s.test === scenario));
  return own !== undefined || isOfficial ? labPacks : undefined;
}

const packsOfFile: PacksOfFile = async ({ layers }, { faultlabImports = [] }) => {
  if (faultlabImports.includes('packs')) return (await import('./catalogue.ts')).packs;
  return courseLayers.some((layer) => layer in layers) ? (await import('./labs.ts')).labPacks : [];
};

/**
 * Loads only the packs that a run needs, if possible, because loading all packs takes longer than a
 * small run.
 */
export const catalogueFor: CatalogueFor = async (spec) => {
  if (spec === undefined) return { packs: [], userModules, loaders };
  const { scenario, impl, bug, packs: userPacks } = spec;
  const isNamed = typeof scenario === 'string' && !isPath(scenario);
  // The names in a user's pack must differ from those in every built-in pack.
  if (userPacks !== undefined) return await import('./node-catalogue.ts');
  if (!isNamed && typeof bug !== 'string') return { packs: [], userModules, loaders, packsOfFile };
  const packs = isNamed ? await packsFor(scenario, impl !== undefined) : undefined;
  const hasBug =
    typeof bug !== 'string' ||
    packs
      ?.flatMap((pack) => pack.bugs)
      .some(({ id, edit }) => id === bug.toUpperCase() && edit === undefined);
  return packs !== undefined && hasBug === true
    ? { packs, userModules, loaders }
    : await import('./node-catalogue.ts');
};
