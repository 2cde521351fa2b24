import { distance } from 'fastest-levenshtein';
import { checkPacks } from './check-packs.ts';
import { withoutAlias } from '../definitions/define/lab-alias.ts';
import { mainScenarioOf, mainScenariosOf, type Pack } from './pack.ts';
import type { Scenario } from '../definitions/define/scenario.ts';
import type { KnownBug } from '../definitions/define/known-bug.ts';
import type { View } from './view.ts';

/** The error for an unknown bug lists at most this many with their titles. */
const MAX_LISTED_BUGS = 12;

/** Thrown for an unknown scenario or bug. `nearest` holds the most similar known names. */
export class UnknownNameError extends Error {
  readonly nearest: readonly string[];
  /** The field of a plan that holds such a name. */
  readonly field: string;
  /** The name that was not found. */
  readonly given: string;
  constructor(what: string, name: string, nearest: readonly string[], advice: string = '') {
    super(`unknown ${what} "${name}". ${advice}Similar names: ${nearest.join(', ')}`);
    this.name = 'UnknownNameError';
    this.nearest = nearest;
    this.field = what === 'bug' ? 'code.specimen' : what;
    this.given = name;
  }
}

/** Looks up scenarios and known bugs by name across a list of packs. */
export class Registry {
  readonly packs: readonly Pack[];
  readonly scenarios: readonly Scenario[];
  readonly bugs: readonly KnownBug[];
  private readonly byName = new Map<string, Scenario>();

  /** @throws PackError if a required field is missing or a name is used twice */
  constructor(packs: readonly Pack[]) {
    checkPacks(packs);
    this.packs = packs;
    this.scenarios = packs.flatMap((pack) => pack.scenarios);
    this.bugs = packs.flatMap((pack) => pack.bugs);
    for (const scenario of packs.flatMap(runnableScenarios)) {
      this.byName.set(scenario.name, scenario);
      if (scenario.test !== undefined) this.byName.set(scenario.test, scenario);
    }
  }

  /**
   * Finds a scenario by its own name, or by that of its official test, its lab or its system.
   * @throws UnknownNameError
   */
  scenario(name: string): Scenario {
    const found =
      this.byName.get(name) ?? this.packs.flatMap((pack) => mainScenarioOf(pack, name) ?? [])[0];
    if (found !== undefined) return found;
    if (withoutAlias(name) !== name) return this.scenario(withoutAlias(name));
    const names = [...this.byName.keys()];
    const [prefix = ''] = name.split('/');
    const ofSystem = names.filter((known) => known.startsWith(`${prefix}/`));
    let advice = '';
    if (name === prefix && ofSystem.length > 0) {
      advice = `That is a system; "faultlab list ${name}" shows its scenarios. `;
    } else if (name !== prefix && ofSystem.length === 0) {
      advice = `If "${prefix}" is your own system, add --pack FILE to load it. `;
    }
    const systems = this.packs.flatMap(bareNames);
    const similar = nearest(
      name,
      ofSystem.length > 0 ? ofSystem : [...new Set([...systems, ...names])],
    );
    throw new UnknownNameError('scenario', name, similar, advice);
  }

  /** Returns the members that a layer must provide, or undefined if it has no contract. */
  contract(layer: string): readonly string[] | undefined {
    return this.packs.find(({ contracts = {} }) => layer in contracts)?.contracts?.[layer];
  }

  /** Returns the views of the pack that contains the scenario, or an empty list. */
  viewsOf(scenario: string): readonly View[] {
    return this.packOfScenario(scenario)?.views ?? [];
  }

  /** Returns the pack that contains the scenario, if any. */
  packOfScenario(scenario: string): Pack | undefined {
    return this.packs.find((pack) => runnableScenarios(pack).some(({ name }) => name === scenario));
  }

  /** Returns the pack that contains a known bug of this registry. */
  packOf(bug: KnownBug): Pack {
    return this.packs.find((pack) => pack.bugs.includes(bug))!;
  }

  /**
   * Finds a known bug by its ID, ignoring case.
   * @param scenario the name of the scenario whose bugs an error suggests. Default: any
   * @throws UnknownNameError
   */
  bug(id: string, scenario?: string): KnownBug {
    const found = this.bugs.find((bug) => bug.id === id.toUpperCase());
    if (found !== undefined) return found;
    const pack = scenario === undefined ? undefined : this.packOfScenario(scenario);
    throw unknownBug(id, this.bugs, pack === undefined ? [] : pack.bugs);
  }
}

/**
 * Suggests similar IDs for a mistyped one. For words such as `stale-read`, suggests the bugs whose
 * title has them, or else the scenario's own bugs.
 */
function unknownBug(id: string, all: readonly KnownBug[], own: readonly KnownBug[]): Error {
  const words = id.toLowerCase().split(/[^a-z]+/);
  const hasWords = ({ title }: KnownBug): boolean =>
    words.every((word) => title.toLowerCase().includes(word));
  const choices = /\d/.test(id) ? [] : [own.filter(hasWords), all.filter(hasWords), own];
  const listed = choices.find(({ length }) => length > 0)?.slice(0, MAX_LISTED_BUGS);
  const ids = (listed ?? all).map((bug) => bug.id);
  const error = new UnknownNameError('bug', id, listed === undefined ? nearest(id, ids) : ids);
  if (listed === undefined) return error;
  const rows = listed.map((bug) => `\n  ${bug.id.padEnd(5)} ${bug.title}`).join('');
  error.message = `unknown bug "${id}". Use an ID that "faultlab bugs" lists, such as:${rows}`;
  return error;
}

/** Returns the names without a slash that stand for a pack's scenarios, such as `kv` and `lock`. */
function bareNames(pack: Pack): string[] {
  return mainScenariosOf(pack).flatMap(({ name }) => [name.split('/')[0]!, pack.name]);
}

/** Returns a pack's scenarios, including those that run by name but are not listed. */
export function runnableScenarios({ scenarios, unlisted = [], stories = [] }: Pack): Scenario[] {
  return [...scenarios, ...unlisted, ...stories.map(({ scenario }) => scenario)];
}

/** Returns the three names that are most similar to `name`. */
export function nearest(name: string, names: readonly string[]): string[] {
  const wanted = name.toLowerCase();
  const cost = (candidate: string): number => {
    const other = candidate.toLowerCase();
    return other.includes(wanted) ? 0 : distance(wanted, other);
  };
  return names.toSorted((a, b) => cost(a) - cost(b)).slice(0, 3);
}

export function packWithScenario(packs: readonly Pack[], scenario: string): Pack | undefined {
  return packs.find(({ scenarios }) => scenarios.some(({ name }) => name === scenario));
}

export function scenarioNamed(packs: readonly Pack[], name: string): Scenario | undefined {
  return packWithScenario(packs, name)?.scenarios.find((one) => one.name === name);
}

/** Returns the names of a scenario's layers. Empty if no pack has the scenario. */
export function scenarioLayers(packs: readonly Pack[], scenario: string): string[] {
  return Object.keys(scenarioNamed(packs, scenario)?.layers ?? {});
}

/**
 * Returns the name of the system whose scenarios have this prefix, such as `two-phase-commit` for
 * `2pc`. Returns any other name unchanged.
 */
export function systemNamed(packs: readonly Pack[], name: string): string {
  const owner = packs.find(
    ({ lab, scenarios }) => lab === undefined && scenarios[0]?.name.startsWith(`${name}/`),
  );
  return owner?.name ?? name;
}
