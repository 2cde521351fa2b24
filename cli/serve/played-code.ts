/** Decides which systems and scenarios the playground offers for a user's code. */
import type { Pack } from '../../framework/pack/pack.ts';
import { nearest } from '../../framework/pack/registry.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { labsOf } from '../../scenarios/solution-exports.ts';
import { isPlayable, packForExports } from '../../framework/loader/live/playground-spec.ts';
import type { FixtureSpec } from '../../framework/harness/job/job.ts';
import { packs, scenarioPrefixes } from '../../scenarios/loaded-packs.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { parseSettings } from '../../framework/definitions/define/params.ts';
import type { RunSpec } from '../../framework/pack/run-spec.ts';

/** The user's files that a page runs. */
export interface PlayedCode extends Pick<
  FixtureSpec,
  'impl' | 'reference' | 'packs' | 'invariants' | 'scenarioName' | 'isStrict'
> {
  readonly scenarioFile?: string | undefined;
  /** The values of `--set`, which apply only to the first run. */
  readonly set?: readonly string[] | undefined;
  /** True to leave the source code and its recorded values out of the page. */
  readonly hidesSource?: boolean | undefined;
}

/** Applies the values of `--set` to a run of a scenario. */
export function withSettings(spec: RunSpec, scenario: Scenario, set?: readonly string[]): RunSpec {
  if (set === undefined) return spec;
  return { ...spec, params: { ...spec.params, ...parseSettings(set, scenario.params) } };
}

/** The lab that opens first if a solution covers several, because it has the most to look at. */
const FIRST_LAB = 3;

/**
 * Returns the systems in which the code runs. The one to open comes first.
 * @param exported the names that the implementation exports, if there is one
 * @param wanted the name of a system or a scenario
 * @throws UsageError if there is no such system, or the code does not fit it
 */
export function offeredPacks(
  { impl, scenarioFile }: PlayedCode,
  ownPacks: readonly Pack[],
  exported: readonly string[] | undefined,
  wanted: string | undefined,
): Pack[] {
  if (scenarioFile !== undefined) return [...ownPacks];
  const all = [...ownPacks, ...packs];
  const named = wanted === undefined ? [] : [packNamed(all, wanted)];
  const labs = labsOf(all, exported ?? []);
  const implemented = all
    .filter(({ name, lab = name }) => labs.includes(String(lab)))
    .toSorted((a, b) => Number(b.lab === FIRST_LAB) - Number(a.lab === FIRST_LAB));
  const candidates = [...new Set([...named, ...ownPacks, ...implemented])];
  const fitting = candidates.map((pack) => playablePart(pack, exported));
  const offered = fitting.filter(isPlayable);
  const exports = `${impl} exports ${exported?.join(', ') || 'nothing'}`;
  const advice = '"faultlab init" writes a skeleton with the right exports';
  if (offered.length === 0 && named.length === 0) {
    const why = impl === undefined ? 'the pack has no scenario that can be played' : exports;
    throw new UsageError(`there is no system to play: ${why}. ${advice}`);
  }
  const isWanted = ({ name }: Scenario): boolean => name === wanted;
  const isMissing = named[0]?.scenarios.some(isWanted) && !fitting[0]!.scenarios.some(isWanted);
  if (named.length > 0 && (!isPlayable(fitting[0]!) || isMissing === true))
    throw new UsageError(`${wanted} cannot run this code: ${exports}. ${advice}`);
  return offered;
}

/**
 * Returns the playable pack that has this name, scenario prefix or scenario.
 * @throws UsageError if there is none
 */
export function packNamed(all: readonly Pack[], wanted: string): Pack {
  const playable = all.filter(isPlayable);
  const scenariosOf = ({ scenarios }: Pack): string[] =>
    scenarios.filter(({ once }) => once !== true).map(({ name }) => name);
  const found = playable.find(
    (pack) =>
      scenariosOf(pack).includes(wanted) ||
      [pack.name, ...scenarioPrefixes(pack)].some((n) => n.toLowerCase() === wanted.toLowerCase()),
  );
  if (found !== undefined) return found;
  const [kind, namesOf] = wanted.includes('/')
    ? ['scenario', scenariosOf]
    : ['system', scenarioPrefixes];
  const names = nearest(wanted, playable.flatMap(namesOf)).join(', ');
  throw new UsageError(`the playground has no ${kind} "${wanted}". Similar names: ${names}`);
}

/** Returns the part of a pack that runs these exports. Only built-in packs can play stories. */
export function playablePart(pack: Pack, exported: readonly string[] | undefined): Pack {
  if (exported === undefined) return pack;
  return packForExports(pack, exported, packs.includes(pack) ? pack.stories : []);
}
