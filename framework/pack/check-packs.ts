import type { Figure } from './figure.ts';
import {
  fieldProblem,
  partProblem,
  unknownNameProblem,
  type Needed,
} from '../definitions/define/needed.ts';
import type { Pack } from './pack.ts';
import type { Scenario } from '../definitions/define/scenario.ts';
import type { KnownBug } from '../definitions/define/known-bug.ts';

const PACK: Needed = { name: 'string', title: 'string', scenarios: 'object', bugs: 'object' };
const SCENARIO: Needed = {
  name: 'string',
  description: 'string',
  params: 'object',
  layers: 'object',
  checks: 'object',
  probes: 'object',
  plan: 'function',
  setup: 'function',
  run: 'function',
};
const BUG: Needed = {
  id: 'string',
  title: 'string',
  seam: 'string',
  guarantee: 'string',
  class: 'string',
  lesson: 'string',
  scenarios: 'object',
};
const FIGURE: Needed = {
  name: 'string',
  title: 'string',
  source: 'string',
  scenario: 'string',
  measure: 'string',
  axes: 'object',
  curves: 'object',
};
const LESSON: Needed = {
  name: 'string',
  title: 'string',
  source: 'string',
  text: 'string',
  run: 'object',
  steps: 'object',
};
const STEP: Needed = { act: 'string', say: 'string' };
const CURVE: Needed = { name: 'string', set: 'object', points: 'object' };
const VIEW: Needed = { kind: 'string' };
const VIEW_BY_KIND: Readonly<Record<string, Needed>> = {
  fields: { title: 'string', fields: 'object' },
  log: { title: 'string', name: 'string', marks: 'object', group: 'string' },
  table: { title: 'string', name: 'string', key: 'string', columns: 'object' },
  ownership: { title: 'string' },
  timeline: { title: 'string' },
  messages: { words: 'object' },
  cluster: {},
};

/**
 * Validates packs. Every entry must have its required fields and a unique name.
 * @throws PackError that names the file, the entry and the field
 */
export function checkPacks(packs: readonly Pack[]): void {
  const names = new UniqueNames();
  for (const [i, pack] of packs.entries()) {
    const file = pack.file ?? `pack ${pack.name ?? i + 1}`;
    requireFields(file, 'the pack', pack, PACK);
    if (pack.scenarios.length === 0) throw new PackError(file, 'the pack: "scenarios" is empty');
    for (const [n, scenario] of pack.scenarios.entries()) {
      const what = `scenario ${scenario.name ?? n + 1}`;
      requireFields(file, what, scenario, SCENARIO);
      throwIfProblem(file, what, partProblem(scenario));
      names.add(file, 'scenarios', scenario.name);
      if (scenario.test !== undefined) names.add(file, 'scenarios', scenario.test);
    }
    for (const [n, bug] of pack.bugs.entries()) {
      requireFields(file, `bug ${bug.id ?? n + 1}`, bug, BUG);
      names.add(file, 'bugs', bug.id);
      checkBug(file, bug, pack);
    }
    for (const [n, view] of (pack.views ?? []).entries()) {
      const what = `view ${'title' in view ? view.title : n + 1}`;
      requireFields(file, what, view, VIEW);
      const ofKind = VIEW_BY_KIND[view.kind];
      if (ofKind === undefined) throw new PackError(file, `${what}: unknown kind "${view.kind}"`);
      requireFields(file, what, view, ofKind);
      if ('name' in view) names.add(file, `views of ${pack.name}`, view.name);
    }
    for (const [n, lesson] of (pack.lessons ?? []).entries()) {
      const what = `lesson ${lesson.name ?? n + 1}`;
      requireFields(file, what, lesson, LESSON);
      for (const [i, step] of lesson.steps.entries())
        requireFields(file, `${what}, step ${i + 1}`, step, STEP);
      names.add(file, 'lessons', lesson.name);
    }
    for (const [n, figure] of (pack.figures ?? []).entries()) {
      requireFields(file, `figure ${figure.name ?? n + 1}`, figure, FIGURE);
      names.add(file, `figures of ${pack.name}`, figure.name);
      checkFigure(file, figure, pack);
    }
    names.add(file, 'packs', pack.name);
  }
}

/** Checks that a figure refers to an existing scenario and parameters, and has reference values. */
function checkFigure(file: string, figure: Figure, pack: Pack): void {
  const { name, scenario, vary, curves, kind, calibratedOn, brokenBy } = figure;
  const ids = pack.bugs.map(({ id }) => id);
  const unknownBug = unknownNameProblem(
    brokenBy === undefined ? [] : [brokenBy],
    ids,
    'the list of bugs',
  );
  throwIfProblem(file, `figure ${name}: "brokenBy"`, unknownBug);
  if (kind === 'calibrated' && calibratedOn === undefined) {
    throwIfProblem(
      file,
      `figure ${name}`,
      '"calibratedOn" is missing: name the results that the constants were fitted to',
    );
  }
  const { params } = scenarioOf(file, `figure ${name}: "scenario"`, scenario, pack);
  const known = Object.keys(params.shape);
  throwIfProblem(
    file,
    `figure ${name}: "vary"`,
    unknownNameProblem(vary ? [vary] : [], known, scenario),
  );
  if (curves.length === 0) throw new PackError(file, `figure ${name}: "curves" is empty`);
  for (const [n, curve] of curves.entries()) {
    const what = `figure ${name}: curve ${curve.name ?? n + 1}`;
    requireFields(file, what, curve, CURVE);
    const { set, points, judged = [] } = curve;
    if (points.length === 0)
      throwIfProblem(file, what, '"points" is empty: add the values from the paper');
    throwIfProblem(file, `${what}: "set"`, unknownNameProblem(Object.keys(set), known, scenario));
    const xs = points.map(([x]) => String(x));
    throwIfProblem(
      file,
      `${what}: "judged"`,
      unknownNameProblem(judged.map(String), xs, '"points"'),
    );
  }
}

function scenarioOf(file: string, what: string, name: string, { scenarios }: Pack): Scenario {
  const found = scenarios.find((one) => one.name === name);
  if (found !== undefined) return found;
  const known = scenarios.map((one) => one.name).join(', ');
  throw new PackError(file, `${what}: unknown scenario "${name}"; choose one of ${known}`);
}

/**
 * Checks that a known bug names only scenarios of its own pack, and that every layer (replaceable
 * component) that the bug replaces exists in those scenarios.
 */
function checkBug(file: string, { id, scenarios, layers = {} }: KnownBug, pack: Pack): void {
  for (const name of scenarios) {
    const scenario = scenarioOf(file, `bug ${id}: "scenarios"`, name, pack);
    const problem = unknownNameProblem(Object.keys(layers), Object.keys(scenario.layers), name);
    throwIfProblem(file, `bug ${id}: "layers"`, problem);
  }
}

function requireFields(file: string, what: string, entry: object, needed: Needed): void {
  throwIfProblem(file, what, fieldProblem(entry, needed));
}

function throwIfProblem(file: string, what: string, problem: string | undefined): void {
  if (problem !== undefined) throw new PackError(file, `${what}: ${problem}`);
}

/** Detects duplicate names, and remembers which file defined each name first. */
class UniqueNames {
  private readonly taken = new Map<string, string>();

  add(file: string, of: string, name: string): void {
    const key = `${of} ${name}`;
    const other = this.taken.get(key);
    if (other !== undefined) {
      const duplicate = `two ${of} are called "${name}"`;
      const problem = other === file ? duplicate : `${duplicate}; the other is in ${other}`;
      throw new PackError(file, problem);
    }
    this.taken.set(key, file);
  }
}

/** Thrown if a pack's definition is invalid. */
export class PackError extends Error {
  override readonly name = 'PackError';
  /** The message without the file name: the entry, the field and what is wrong with it. */
  readonly problem: string;

  constructor(file: string, problem: string) {
    super(`${file}: ${problem}`);
    this.problem = problem;
  }
}
