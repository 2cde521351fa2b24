import type { Pack } from '../harness/define/pack.ts';
import { packs as ours } from '../scenarios/catalogue.ts';

/** Every system that the command knows by name: ours, and those that the user has named. */
export const packs: Pack[] = [...ours];

/** Those that the user has named. */
export function ownPacks(): readonly Pack[] {
  return packs.slice(ours.length);
}

/** What lists show: whoever names systems of their own asks about those. */
export function listedPacks(): readonly Pack[] {
  return packs.length > ours.length ? ownPacks() : packs;
}
