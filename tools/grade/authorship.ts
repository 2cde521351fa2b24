/** Decides whose code runs in each component of a lab, and which tests can earn points. */
import {
  componentsOf,
  type LabComponent,
} from '../../framework/definitions/define/lab-component.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import type { GradedTest } from './grading.ts';
import { packWithScenario, scenarioLayers } from '../../framework/pack/registry.ts';
import type { CodeInfo, LayerSource } from '../../framework/loader/user-code/code-info.ts';

/** The export of `faultlab/scenarios` that contains the reference code of every component. */
const CATALOGUE = 'packs';

/** Says whose code runs in one component of a lab. */
export interface Authorship {
  readonly component: string;
  /** `imported` if the solution's exports are built from the reference implementation. */
  readonly author: 'user' | 'reference' | 'imported' | 'mixed';
  /** The solution's files that export the component's layers. Empty for Go. */
  readonly files: readonly string[];
  /** Why the component earns no points, as a clause that can follow "because". */
  readonly reason?: string;
}

/**
 * Returns the authorship of each component that the tests use, in course order.
 * @param reference the components that `--reference` replaces
 */
export function authorshipOf(
  packs: readonly Pack[],
  tests: readonly GradedTest[],
  { sources, origins = [] }: CodeInfo,
  reference: readonly string[] = [],
): Authorship[] {
  const used = new Set(tests.flatMap((test) => componentsIn(packs, test)));
  const labs = new Set(tests.map((test) => packWithScenario(packs, test.scenario)?.lab));
  const components = componentsOf(packs).filter((component) => used.has(component));
  if (sources !== undefined) return components.map((one) => fromSources(one, sources, reference));
  return components.flatMap(({ name: component, layers }): Authorship[] => {
    const own = origins.filter(({ lab, layer }) => labs.has(lab) && layers.includes(layer));
    const count = own.filter(({ isUsers }) => isUsers).length;
    const author = count === own.length ? 'user' : count === 0 ? 'reference' : 'mixed';
    return own.length === 0 ? [] : [{ component, author, files: [] }];
  });
}

function fromSources(
  { name: component, layers, builders, optional = [] }: LabComponent,
  sources: readonly LayerSource[],
  reference: readonly string[],
): Authorship {
  if (reference.includes(component)) {
    const reason = `--reference replaces ${component}`;
    return { component, author: 'reference', files: [], reason };
  }
  const own = sources.filter(({ layer }) => layers.includes(layer));
  const files = [...new Set(own.map(({ file }) => file))];
  for (const { file, imports } of own) {
    const imported = [...layers, ...builders, CATALOGUE].find((name) => imports.includes(name));
    if (imported === undefined) continue;
    return { component, author: 'imported', files, reason: `${file} uses Faultlab's ${imported}` };
  }
  const missing = layers.filter((name) => !own.some(({ layer }) => layer === name));
  if (missing.length === 0) return { component, author: 'user', files };
  if (missing.every((name) => optional.includes(name)))
    return { component, author: 'mixed', files };
  const reason = `the solution does not export ${missing.join(', ')}`;
  return { component, author: own.length === 0 ? 'reference' : 'mixed', files, reason };
}

/** Returns the components that can run in a test, in course order. Empty unless it tests a lab. */
export function componentsIn(packs: readonly Pack[], test: GradedTest): LabComponent[] {
  const used = test.lab === undefined ? [] : scenarioLayers(packs, test.scenario);
  return componentsOf(packs).filter(({ layers }) => layers.some((name) => used.includes(name)));
}

/** Marks the tests that can earn no points, and those that need a file that cannot be loaded. */
export function withAuthorship(
  packs: readonly Pack[],
  tests: readonly GradedTest[],
  authorship: readonly Authorship[],
  sources: readonly LayerSource[],
): GradedTest[] {
  return tests.map((test) => {
    const used = scenarioLayers(packs, test.scenario);
    const graded = componentsOf(packs).find(({ name }) => name === test.component)?.layers ?? used;
    // Whether a test calls the layer of another component shows only when it runs.
    const isNeeded = ({ layer, isDeferred }: LayerSource): boolean =>
      used.includes(layer) && (isDeferred !== true || graded.includes(layer));
    const loadError = sources.find((one) => one.error !== undefined && isNeeded(one))?.error;
    const unearned = authorship.find((one) => one.component === test.component)?.reason;
    return { ...test, ...(unearned && { unearned }), ...(loadError && { loadError }) };
  });
}
