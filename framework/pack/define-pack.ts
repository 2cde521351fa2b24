import type { CheckTitles } from '../definitions/define/check-titles.ts';
import { checkPacks, PackError } from './check-packs.ts';
import { unknownNameProblem } from '../definitions/define/needed.ts';
import type { Pack } from './pack.ts';
import type { Layers, Scenario } from '../definitions/define/scenario.ts';
import type { KnownBug } from '../definitions/define/known-bug.ts';

/**
 * Replacements for some of a scenario's layers (its replaceable components). If a layer is an
 * object of functions, the replacement may contain only some of those functions.
 */
type Replaced<L extends Layers> = {
  readonly [Name in keyof L]?: L[Name] extends (...args: never[]) => unknown
    ? L[Name]
    : Partial<L[Name]>;
};

/**
 * Defines a known bug. Unless stated otherwise, the bug replaces one of the protocol's decision
 * functions (`seam: 'rule'`) and causes a safety violation (`class: 'safety'`).
 */
export interface Bug<L extends Layers = Layers>
  extends Omit<KnownBug, 'seam' | 'class' | 'layers'>, Partial<Pick<KnownBug, 'seam' | 'class'>> {
  /**
   * The buggy components that replace the correct ones. If a component is an object of functions,
   * the functions that are not given come from the first scenario in {@link KnownBug.scenarios}.
   */
  readonly layers?: Replaced<L>;
}

/** The argument of {@link definePack}: a {@link Pack} in which most fields are optional. */
export interface PackDefinition extends Omit<Pack, 'title' | 'bugs'> {
  /** Human-readable title. Default: the pack's name. */
  readonly title?: string;
  /** Known bugs that `--bug` can enable. Default: none. */
  readonly bugs?: readonly Bug[];
  /**
   * Titles that reports print instead of the checks' stored names, keyed by check name. They apply
   * to all scenarios of the pack. Default: none.
   */
  readonly checkTitles?: CheckTitles;
  /** Sets {@link Scenario.isBuiltIn} for all scenarios. Leave it out in a pack of your own. */
  readonly isBuiltIn?: boolean;
}

/** The names of the fields that {@link definePack} accepts. */
export const PACK_FIELDS: readonly (keyof PackDefinition)[] = [
  ...(['name', 'title', 'file', 'scenarios', 'bugs', 'views', 'figures', 'lessons'] as const),
  ...(['lab', 'courseFigures', 'gradedTests', 'contracts', 'hints', 'courseCatches'] as const),
  ...(['checkTitles', 'topic', 'summary', 'requiredParts', 'isConsensusLab', 'stories'] as const),
  ...(['labParts', 'components', 'consensusExports', 'diagnoseStall'] as const),
  ...(['operationNames', 'timelineStyle', 'unlisted', 'mainScenario'] as const),
  ...(['diagnoseViolation', 'lowerLayerNames', 'relatedFields', 'isBuiltIn'] as const),
  ...(['lowerLayerSource', 'ungradedTests'] as const),
];

/**
 * Defines a system for the command line, with its scenarios, known bugs, views and figures.
 * @throws PackError that names the entry and the field if the definition is invalid
 */
export function definePack({
  bugs = [],
  checkTitles,
  isBuiltIn,
  ...definition
}: PackDefinition): Pack {
  const throwIfProblem = (problem: string | undefined): void => {
    if (problem === undefined) return;
    throw new PackError(definition.file ?? `pack ${definition.name}`, problem);
  };
  throwIfProblem(unknownNameProblem(Object.keys(definition), PACK_FIELDS, 'a pack'));
  const ofLab = definition.lab === undefined ? {} : { lab: definition.lab };
  const complete = (scenario: Scenario): Scenario => ({
    checkTitles,
    ...scenario,
    ...ofLab,
    ...(isBuiltIn === true && { isBuiltIn }),
  });
  const scenarios = definition.scenarios?.map(complete);
  const unlisted = definition.unlisted && { unlisted: definition.unlisted.map(complete) };
  const known = bugs.map((bug): KnownBug => {
    const scenario = scenarios?.find(({ name }) => name === bug.scenarios?.[0]);
    const idle = scenario && layerProblem(bug, scenario);
    throwIfProblem(idle && `bug ${bug.id}: "layers": ${idle}`);
    return { ...ofLab, seam: 'rule', class: 'safety', ...bug, ...completeLayers(bug, scenario) };
  });
  const pack: Pack = {
    title: definition.name,
    bugs: known,
    ...definition,
    scenarios,
    ...unlisted,
  };
  checkPacks([pack]);
  return Object.freeze(pack);
}

/**
 * Returns an error message if a bug's `layers` is empty, or names a function that the replaced
 * object does not have. Such a bug would silently run the correct code.
 */
function layerProblem({ layers }: Bug, scenario: Scenario): string | undefined {
  if (layers === undefined) return undefined;
  const replaced = Object.entries(layers) as [string, unknown][];
  if (replaced.length === 0) return 'is empty; name at least one layer to replace';
  const own = new Map<string, unknown>(Object.entries(scenario.layers ?? {}));
  for (const [name, layer] of replaced) {
    const whole = own.get(name);
    if (typeof layer !== 'object' || typeof whole !== 'object') continue;
    const problem = unknownNameProblem(Object.keys(layer ?? {}), Object.keys(whole ?? {}), name);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function completeLayers({ layers }: Bug, scenario: Scenario | undefined): Pick<KnownBug, 'layers'> {
  if (layers === undefined) return {};
  const own = new Map<string, unknown>(Object.entries(scenario?.layers ?? {}));
  const whole = Object.entries(layers).map(([name, layer]: [string, unknown]) => {
    return [name, typeof layer === 'object' ? { ...(own.get(name) as object), ...layer } : layer];
  });
  return { layers: Object.fromEntries(whole) as Layers };
}
