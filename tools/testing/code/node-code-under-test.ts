/** Turns a test's choice of code into the implementation that a scenario runs. */
import type { Rule } from '../../../framework/definitions/define/rules.ts';
import { resolve } from 'node:path';
import { ours, type Implementation } from '../../../framework/definitions/define/implementation.ts';
import type { PlanCode } from '../../../framework/definitions/define/plan.ts';
import type { Layers, Scenario } from '../../../framework/definitions/define/scenario.ts';
import { bindLayers, matchLayers } from '../../../framework/loader/user-code/bind-layers.ts';
import type { UserCode } from '../../../framework/loader/user-code/node-user-code.ts';
import { projectSolution } from '../../../framework/loader/user-code/node-project.ts';
import { hasLab } from '../../../scenarios/node-project-lab.ts';
import { loadCode, loadedFileOf } from './node-loader.ts';
import { reportingFiles } from '../test-runner/node-vitest-files.ts';
import { warnOnce } from '../test-runner/node-warning.ts';

/**
 * Selects the code to test. In a project from `init` that has the scenario's lab, the default is
 * the project's code. Elsewhere it is the scenario's reference implementation.
 */
export interface CodeUnderTest {
  /** Your replacements for some of the scenario's layers, such as `{ makeKvServer }`. */
  readonly layers?: Layers | undefined;
  /**
   * Like `layers`, but evaluated afresh for each incarnation of each node. Pass only one of the
   * two. `'reference'` selects the reference implementation, even in a project.
   */
  readonly implementation?: Implementation | 'reference' | undefined;
  /**
   * The files in which the command line can find this scenario and code. By default they are
   * inferred when a run fails.
   */
  readonly code?: PlanCode | undefined;
  /**
   * Whether to run the plan twice, and to report a leak if the runs differ. By default, the first
   * run of a scenario and every 25th run after it are repeated. Set this to false if the scenario
   * has side effects, such as collecting values in a variable of the test.
   */
  readonly repeat?: boolean | undefined;
  /** The rules of `vacuous` that do not apply, in addition to the scenario's. Default: none. */
  readonly allow?: readonly Rule[] | undefined;
  /**
   * Stops the runs when it is aborted. Under `node:test`, pass `t.signal`. A Vitest test stops its
   * runs by itself.
   */
  readonly signal?: AbortSignal | undefined;
}

/** The project's code, by its path and by the name and the layers of the scenario. */
const projectCode = new Map<string, Implementation | undefined>();

/**
 * Adds the project's code to options that select none, as the commands do.
 * @throws UserCodeError if that code cannot be loaded
 */
export async function withProjectCode<O extends CodeUnderTest>(
  scenario: Scenario,
  options: O,
): Promise<O> {
  const { name, lab } = scenario;
  if (lab === undefined || isCodeChosen(options)) return options;
  const impl = projectSolution();
  if (impl === undefined) return options;
  const layers = Object.keys(scenario.layers);
  const key = [resolve(impl), name, ...layers].join('\n');
  if (!projectCode.has(key)) {
    const isOwn = await hasLab(impl, { lab, layers });
    const loaded = isOwn ? await reportingFiles(loadCode({ scenario, impl })) : undefined;
    projectCode.set(key, loaded?.implementation);
  }
  const implementation = projectCode.get(key);
  if (implementation === undefined) return options;
  return { ...options, layers: undefined, implementation, code: { ...options.code, impl } };
}

/** Returns true if a test has selected its code. A module without exports is rejected later. */
export function isCodeChosen({ implementation, layers = {} }: CodeUnderTest): boolean {
  return (
    implementation !== undefined || Object.keys(layers).length > 0 || Symbol.toStringTag in layers
  );
}

/** Identifies the code under test. Tests often put the same layers into a new object. */
export function partsOf({ implementation, layers = {} }: CodeUnderTest): object[] {
  if (implementation !== undefined) return implementation === 'reference' ? [] : [implementation];
  return (Object.values(layers) as unknown[]).filter((layer) => layer instanceof Object);
}

/** The implementation for each scenario and loaded file. Binding evaluates the file. */
const bindings = new WeakMap<Scenario, WeakMap<UserCode, Implementation>>();

/** @throws UserCodeError if the scenario cannot run the code */
export function implementationOf(
  scenario: Scenario,
  { implementation, layers }: CodeUnderTest,
): Implementation {
  if (implementation === 'reference') return ours;
  if (implementation === undefined) {
    if (layers === undefined || !isCodeChosen({ layers })) return ours;
    checkLayers(layers, scenario);
    return { name: Object.keys(layers).join(', '), evaluate: () => layers };
  }
  const file = loadedFileOf(implementation);
  if (file === undefined) return implementation;
  const known = bindings.get(scenario) ?? new WeakMap<UserCode, Implementation>();
  if (!known.has(file)) {
    const bound = bindLayers(file, scenario);
    for (const remark of bound.remarks) warnOnce(remark);
    bindings.set(scenario, known.set(file, bound));
  }
  return known.get(file)!;
}

/** Unlike a file, an object may replace a part of a system's contract, as a known bug does. */
function checkLayers(layers: Layers, scenario: Scenario): void {
  const names = Object.keys(layers);
  const { given } = matchLayers('layers', { ...layers }, scenario);
  const ignored = names.filter((name) => !given.includes(name));
  const others = Object.keys(scenario.layers).filter((name) => !given.includes(name));
  if (ignored.length === 0 || others.length === 0) return;
  warnOnce(
    `layers: ${scenario.name} ignores ${ignored.join(', ')}, and runs the reference ` +
      `implementation of ${others.join(', ')}`,
  );
}
