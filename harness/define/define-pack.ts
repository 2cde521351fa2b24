import { checkPacks } from './check-packs.ts';
import { strangerIn } from './needed.ts';
import type { Pack } from './pack.ts';
import { PackError } from './pack-error.ts';
import type { Layers, Scenario } from './scenario.ts';
import type { Specimen } from './specimen.ts';

/** Some layers; of those that are objects (rules, say) only what is to be replaced. */
type Replaced<L extends Layers> = {
  readonly [Name in keyof L]?: L[Name] extends (...args: never[]) => unknown
    ? L[Name]
    : Partial<L[Name]>;
};

/** A known mistake: by default a rule is replaced, and something bad happens. */
export interface Bug<L extends Layers = Layers>
  extends Omit<Specimen, 'seam' | 'class' | 'layers'>, Partial<Pick<Specimen, 'seam' | 'class'>> {
  /** The rest is what the first scenario of {@link Specimen.scenarios} has. */
  readonly layers?: Replaced<L>;
}

/** What {@link definePack} takes: a {@link Pack} whose usual parts may be left out. */
export interface PackDefinition extends Omit<Pack, 'title' | 'specimens'> {
  /** Default: its name. */
  readonly title?: string;
  /** Known mistakes. Default: none. */
  readonly bugs?: readonly Bug[];
}

const FIELDS: readonly (keyof PackDefinition)[] = [
  ...(['name', 'title', 'file', 'scenarios', 'bugs', 'views', 'figures', 'lessons'] as const),
  ...(['lab', 'courseFigures', 'beyond', 'contracts', 'hints', 'courseCatches'] as const),
];

/**
 * Define a system for the command: scenarios, known mistakes, views and figures.
 * @throws PackError that names the entry and the field if something does not fit
 */
export function definePack({ bugs = [], ...definition }: PackDefinition): Pack {
  const refuse = (problem: string | undefined): void => {
    if (problem === undefined) return;
    throw new PackError(definition.file ?? `pack ${definition.name}`, problem);
  };
  refuse(strangerIn(Object.keys(definition), FIELDS, 'a pack'));
  const ofLab = definition.lab === undefined ? {} : { lab: definition.lab };
  const scenarios = definition.scenarios?.map((scenario) => ({ ...scenario, ...ofLab }));
  const specimens = bugs.map((bug): Specimen => {
    const scenario = scenarios?.find(({ name }) => name === bug.scenarios?.[0]);
    const idle = scenario && idleLayer(bug, scenario);
    refuse(idle && `specimen ${bug.id}: "layers": ${idle}`);
    return { ...ofLab, seam: 'rule', class: 'safety', ...bug, ...completed(bug, scenario) };
  });
  const pack: Pack = { title: definition.name, specimens, ...definition, scenarios };
  checkPacks([pack]);
  return Object.freeze(pack);
}

/** A mistake that replaces nothing, or a rule by a wrong name, would pass for right code. */
function idleLayer({ layers }: Bug, scenario: Scenario): string | undefined {
  if (layers === undefined) return undefined;
  const replaced = Object.entries(layers) as [string, unknown][];
  if (replaced.length === 0) return 'it replaces nothing';
  const own = new Map<string, unknown>(Object.entries(scenario.layers ?? {}));
  for (const [name, layer] of replaced) {
    const whole = own.get(name);
    if (typeof layer !== 'object' || typeof whole !== 'object') continue;
    const odd = strangerIn(Object.keys(layer ?? {}), Object.keys(whole ?? {}), name);
    if (odd !== undefined) return odd;
  }
  return undefined;
}

function completed({ layers }: Bug, scenario: Scenario | undefined): Pick<Specimen, 'layers'> {
  if (layers === undefined) return {};
  const own = new Map<string, unknown>(Object.entries(scenario?.layers ?? {}));
  const whole = Object.entries(layers).map(([name, layer]: [string, unknown]) => {
    return [name, typeof layer === 'object' ? { ...(own.get(name) as object), ...layer } : layer];
  });
  return { layers: Object.fromEntries(whole) as Layers };
}
