/** Relates the exports of a solution, such as `makeRaft`, to the labs and systems that use them. */
import type { Scenario } from '../framework/definitions/define/scenario.ts';
import type { Pack } from '../framework/pack/pack.ts';
import { ofLab, suiteOf } from './suite.ts';

/** The introductory lab. The course has no tests for it, and it never changes another's score. */
export const OPTIONAL_LAB = 0;

/**
 * Returns the labs and systems that a solution implements, given the names of its exports. An
 * export such as `makeRaft` selects only the first lab that uses it, although later labs build on
 * it too. {@link OPTIONAL_LAB} is selected only if the solution implements nothing else.
 */
export function labsOf(packs: readonly Pack[], exported: readonly string[]): readonly string[] {
  const labs = exported.flatMap((layer) => {
    const first = packs.find((pack) => pack.scenarios.some((one) => usesLayer(one, [layer])));
    if (first?.lab !== undefined) return [String(first.lab)];
    return packs.filter(({ contracts = {} }) => layer in contracts).map(({ name }) => name);
  });
  const names = [...new Set(labs)].toSorted();
  return names.length > 1 ? names.filter((name) => name !== String(OPTIONAL_LAB)) : names;
}

/**
 * Returns the layers that a solution can export for the given labs, lab parts or systems. An empty
 * list selects all labs.
 */
export function layersOf(packs: readonly Pack[], labs: readonly string[]): readonly string[] {
  const tests = suiteOf(packs);
  const chosen =
    labs.length === 0
      ? tests.map(({ scenario }) => scenario)
      : labs.flatMap((lab) => [
          ...ofLab(tests, lab).map(({ scenario }) => scenario),
          ...packs.filter(({ name }) => name === lab).flatMap(({ scenarios }) => scenarios),
        ]);
  const hasOptional = labs.length === 0 || labs.some((lab) => parseInt(lab) === OPTIONAL_LAB);
  const optional = packs.flatMap(({ lab, scenarios }) =>
    hasOptional && lab === OPTIONAL_LAB ? scenarios : [],
  );
  return [...new Set([...chosen, ...optional].flatMap(({ layers }) => Object.keys(layers)))];
}

/** Returns the exports by which a solution of any system of the packs can be recognized. */
function systemExports(packs: readonly Pack[]): readonly string[] {
  return packs.flatMap(({ lab, contracts = {} }) =>
    lab === undefined ? Object.keys(contracts) : [],
  );
}

/**
 * Returns the exports that mark a file in a folder as part of a solution.
 * @param labs labs, lab parts or systems. Default: all of them
 */
export function solutionExports(packs: readonly Pack[], labs: readonly string[] = []): string[] {
  const all = new Set([...layersOf(packs, []), ...systemExports(packs)]);
  if (labs.length === 0) return [...all];
  const layers = layersOf(packs, labs);
  return layers.some((name) => all.has(name))
    ? layers.filter((name) => all.has(name))
    : [...layers];
}

/** Returns true if the scenario uses one of the named layers. */
export function usesLayer({ layers }: Scenario, names: readonly string[]): boolean {
  return names.some((name) => name in layers);
}
