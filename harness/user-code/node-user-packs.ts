import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { Pack } from '../define/pack.ts';
import { loadUserCode, type UserCode, type UserModules } from './node-user-code.ts';
import { UserCodeError } from './user-code-error.ts';

/** A system of the user's, and where it came from. */
export interface UserPack {
  readonly pack: Pack;
  readonly code: UserCode;
}

/** A process loads each once, however many scenarios it opens. */
const loaded = new Map<string, Promise<UserPack>>();

/**
 * The pack that a file exports, or a package that is installed where the command runs.
 * @throws UserCodeError if there is none, or it does not fit
 */
export function loadUserPack(name: string, modules: UserModules): Promise<UserPack> {
  const known = loaded.get(name) ?? load(name, modules);
  loaded.set(name, known);
  return known;
}

async function load(name: string, modules: UserModules): Promise<UserPack> {
  const code = await loadUserCode(existsSync(name) ? name : (packageEntry(name) ?? name), modules);
  const { default: pack } = code.load() as { default?: Partial<Pack> };
  if (typeof pack?.name !== 'string' || !Array.isArray(pack.specimens)) {
    throw new UserCodeError(`${name}: expected a default export made by definePack({...})`);
  }
  return { pack: { ...(pack as Pack), file: name }, code };
}

/** What somebody gets who imports a package from here; undefined if it is not installed. */
function packageEntry(name: string): string | undefined {
  for (let folder = resolve('.'); ; folder = dirname(folder)) {
    const own = join(folder, 'node_modules', name);
    const description = join(own, 'package.json');
    if (existsSync(description)) {
      const fields = JSON.parse(readFileSync(description, 'utf8')) as Record<string, unknown>;
      return relative('.', join(own, entryOf(fields)));
    }
    if (folder === dirname(folder)) return undefined;
  }
}

function entryOf({ exports, module, main }: Record<string, unknown>): string {
  let entry: unknown = exports;
  while (typeof entry === 'object' && entry !== null) {
    const { '.': root, import: forImport, default: forAll } = entry as Record<string, unknown>;
    entry = root ?? forImport ?? forAll;
  }
  return [entry, module, main].find((one) => typeof one === 'string') ?? 'index.js';
}
