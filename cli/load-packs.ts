import { checkPacks } from '../framework/pack/check-packs.ts';
import { loadUserPack } from '../framework/loader/user-code/node-user-packs.ts';
import { userModules } from '../scenarios/node-catalogue.ts';
import { packs } from '../scenarios/loaded-packs.ts';
import { Runs } from './runs.ts';

/**
 * Loads the user's packs and adds them to {@link packs}.
 * @param names files or packages
 * @throws WorkerError if a pack cannot be loaded, hangs or is invalid
 * @throws PackError if it uses a name that is taken
 */
export async function loadPacks(names: readonly string[]): Promise<void> {
  // Load each pack in a worker first, so that we can kill the worker if the pack hangs. A worker
  // needs a scenario to start, and any built-in one will do.
  const [{ scenarios } = { scenarios: [] }] = packs;
  for (const name of new Set(names)) {
    const options = { pack: [name] };
    const runs = await Runs.open(scenarios[0]!.name, options, new AbortController().signal);
    await runs.close();
    packs.push((await loadUserPack(name, userModules)).pack);
  }
  checkPacks(packs);
}
