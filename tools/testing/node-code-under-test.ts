/** Turns a test's choice of code into the implementation that a scenario runs. */
import { ours, type Implementation } from '../../framework/definitions/define/implementation.ts';
import type { PlanCode } from '../../framework/definitions/define/plan.ts';
import type { Layers, Scenario } from '../../framework/definitions/define/scenario.ts';
import { bindLayers, matchLayers } from '../../framework/loader/user-code/bind-layers.ts';
import type { UserCode } from '../../framework/loader/user-code/node-user-code.ts';
import { loadedFileOf } from './node-loader.ts';
import { warnOnce } from './node-warning.ts';

/** Selects the code to test. Default: the scenario's reference implementation. */
export interface CodeUnderTest {
  /** Your replacements for some of the scenario's layers, such as `{ makeKvServer }`. */
  readonly layers?: Layers | undefined;
  /** Like `layers`, but evaluated afresh for each incarnation of each node. Pass only one. */
  readonly implementation?: Implementation | undefined;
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
  /**
   * Stops the runs when it is aborted. Under `node:test`, pass `t.signal`. A Vitest test stops its
   * runs by itself.
   */
  readonly signal?: AbortSignal | undefined;
}

/** Identifies the code under test. Tests often put the same layers into a new object. */
export function partsOf({ implementation, layers = {} }: CodeUnderTest): object[] {
  if (implementation !== undefined) return [implementation];
  return (Object.values(layers) as unknown[]).filter((layer) => layer instanceof Object);
}

/** The implementation for each scenario and loaded file. Binding evaluates the file. */
const bindings = new WeakMap<Scenario, WeakMap<UserCode, Implementation>>();

/** @throws UserCodeError if the scenario cannot run the code */
export function implementationOf(
  scenario: Scenario,
  { implementation, layers }: CodeUnderTest,
): Implementation {
  if (implementation === undefined) {
    if (layers === undefined) return ours;
    // An empty object selects the reference implementation, unless it is a module without exports.
    if (Object.keys(layers).length === 0 && !(Symbol.toStringTag in layers)) return ours;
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
