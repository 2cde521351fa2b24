import { checkPacks } from '../harness/define/check-packs.ts';
import { loadUserPack } from '../harness/user-code/node-user-packs.ts';
import { userModules } from '../scenarios/node-catalogue.ts';
import { ownPacks, packs } from './packs.ts';
import { Runs } from './runs.ts';

/**
 * Know systems of the user's, too.
 * @param names files, or packages
 * @throws WorkerError if one cannot be loaded, does not end, or is no system
 * @throws PackError if it has a name that is taken
 */
export async function knowPacks(names: readonly string[]): Promise<void> {
  // In a worker first, with some scenario of ours: it can be ended if their code does not.
  const [{ scenarios } = { scenarios: [] }] = packs;
  // Those of a command before, if one process carries out several.
  packs.length -= ownPacks().length;
  for (const name of new Set(names)) {
    const options = { pack: [name] };
    const runs = await Runs.open(scenarios[0]!.name, options, new AbortController().signal);
    await runs.close();
    packs.push((await loadUserPack(name, userModules)).pack);
  }
  checkPacks(packs);
}
