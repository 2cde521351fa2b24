import type { Pack } from '../framework/pack/pack.ts';
import { packs as builtInPacks } from './catalogue.ts';

/** The built-in packs, followed by those that were loaded with `--pack`. */
export const packs: Pack[] = [...builtInPacks];

/** Returns the packs that were loaded with `--pack`. */
export function ownPacks(): readonly Pack[] {
  return packs.slice(builtInPacks.length);
}

/** Returns the packs to list: the user's if `--pack` was given, and otherwise the built-in ones. */
export function listedPacks(): readonly Pack[] {
  return packs.length > builtInPacks.length ? ownPacks() : packs;
}

/** Returns the distinct prefixes of a pack's scenario names, such as `kv` and `lock`. */
export function scenarioPrefixes({ scenarios }: Pack): string[] {
  return [...new Set(scenarios.map(({ name }) => name.split('/')[0]!))];
}

/** Returns the packs that have this name or this scenario prefix, ignoring case. */
export function packsNamed(name: string): Pack[] {
  return packs.filter((pack) =>
    [pack.name, ...scenarioPrefixes(pack)].some((own) => own.toLowerCase() === name.toLowerCase()),
  );
}
