import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { invariantsAdvice } from '../../definitions/define/add-invariants.ts';
import type { Pack } from '../../pack/pack.ts';
import { loadUserCode, type UserCode, type UserModules } from './node-user-code.ts';
import { UserCodeError } from '../../common/user-code-error.ts';
import { onEdit } from '../../nodejs/runtime/inputs.ts';

/** A user's pack, together with the code that defines it. */
export interface UserPack {
  readonly pack: Pack;
  readonly code: UserCode;
}

/** Caches packs by name, so that each is loaded once however many scenarios are opened. */
const loaded = new Map<string, Promise<UserPack>>();
onEdit(() => loaded.clear());

/**
 * Loads the pack that a file or an installed package exports by default.
 * @throws UserCodeError if there is no such file or package, or it exports no valid pack
 */
export function loadUserPack(name: string, modules: UserModules): Promise<UserPack> {
  const known = loaded.get(name) ?? load(name, modules);
  loaded.set(name, known);
  return known;
}

async function load(name: string, modules: UserModules): Promise<UserPack> {
  const code = await loadUserCode(existsSync(name) ? name : (packageEntry(name) ?? name), modules);
  code.watchVariables?.();
  const { default: pack } = code.load() as { default?: Partial<Pack> };
  if (typeof pack?.name !== 'string' || !Array.isArray(pack.bugs)) {
    throw new UserCodeError(
      `${name}: expected a default export made by definePack or defineSystem` +
        invariantsAdvice(name, code.load()),
    );
  }
  return { pack: { ...(pack as Pack), file: name }, code };
}

/** Returns the entry file of a package in node_modules, or undefined if it is not installed. */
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
