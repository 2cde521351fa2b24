/**
 * Runs tests of the form "this broken code fails this check in this scenario, and the correct code
 * passes the same plan". The tests of the labs' assertions and of the systems' examples use it.
 */
import { CheckTable } from '../../framework/definitions/define/check-table.ts';
import type { Implementation } from '../../framework/definitions/define/implementation.ts';
import type { JsonObject, Plan } from '../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import type { FailureDetails, RunResult } from '../../framework/definitions/judge/result.ts';
import type { ViolationClass } from '../../framework/definitions/define/verdict.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { storedCheckName } from '../../framework/definitions/define/stored-check-names.ts';

/** Deliberately broken code, and the runs in which to look for its failure. */
export interface BrokenCode<Layers extends object = object> {
  /** The broken components that replace the scenario's own. Set either this or `implementation`. */
  readonly layers?: Layers;
  /** A broken implementation, such as an example with one source edit. */
  readonly implementation?: Implementation;
  /** The code that must pass the failing plan. Default: the reference implementation. */
  readonly correct?: Implementation;
  readonly params?: JsonObject | undefined;
  readonly schedule?: string | undefined;
  /** The seeds to try in order, or the number of consecutive seeds to try. Default: 1. */
  readonly seeds?: number | readonly number[];
  /** The first of the consecutive seeds. Pick one with a short failing run. Default: 1. */
  readonly from?: number;
}

/** A test case that claims that a scenario's check catches some broken code. */
export interface BrokenCase<Layers extends object = object> extends BrokenCode<Layers> {
  /** A description of the defect, for the test's title. */
  readonly broken: string;
  readonly scenario: string;
  /** The name of the check that must fail, or a pattern that the name must match. */
  readonly check: string | RegExp;
  /** The expected class of violation. `any` also accepts a crash. Default: safety. */
  readonly class?: ViolationClass | 'any';
  /** A pattern that the failure's reason must match. Default: any reason. */
  readonly says?: RegExp;
}

/**
 * The results of the broken and of the correct code on the first plan that fails. Both are
 * undefined if no plan failed.
 */
export interface FirstFailure {
  readonly broken: RunResult | undefined;
  readonly correct: RunResult | undefined;
}

const correctResults = new WeakMap<Scenario, Map<string, Promise<RunResult>>>();

/**
 * Runs a plan with correct code, which is the reference implementation by default. The result is
 * cached, because many defects fail on the same plan and runs are deterministic.
 */
export function runReference(
  scenario: Scenario,
  plan: Plan,
  implementation?: Implementation,
): Promise<RunResult> {
  const results = correctResults.get(scenario) ?? new Map<string, Promise<RunResult>>();
  correctResults.set(scenario, results);
  const key = JSON.stringify({ ...plan, code: implementation?.name });
  const result =
    results.get(key) ??
    runScenario(scenario, plan, { implementation: implementation ?? 'reference' }).then(
      (run) => run.result,
    );
  results.set(key, result);
  return result;
}

/**
 * Runs seeds with the broken code until one fails, and then runs that plan with correct code. In a
 * lab, the code counts as a known bug, so that no observer stops it before it has done its harm.
 */
export async function firstFailure(scenario: Scenario, code: BrokenCode): Promise<FirstFailure> {
  const { layers = {}, implementation, params = {}, schedule, seeds = 1, from = 1 } = code;
  const evaluate = (): object => implementation?.evaluate() ?? layers;
  const broken =
    CheckTable.of(scenario).namesWith('observer') === undefined
      ? { layers: code.layers, implementation }
      : { implementation: { name: 'broken code', isKnownBug: true, evaluate } };
  const list =
    typeof seeds === 'number' ? Array.from({ length: seeds }, (_, i) => from + i) : seeds;
  for (const seed of list) {
    const run = await runScenario(scenario, seed, { ...broken, params, schedule });
    if (run.result.verdict === 'pass') continue;
    return { broken: run.result, correct: await runReference(scenario, run.plan, code.correct) };
  }
  return { broken: undefined, correct: undefined };
}

/** Returns rows for `test.each`, each with a title and the test case. */
export function withTitles(cases: readonly BrokenCase[]): [title: string, test: BrokenCase][] {
  return cases.map((each) => [`${each.broken} fails "${each.check}" in ${each.scenario}`, each]);
}

/**
 * Verifies that the broken code fails the check and that the correct code passes the same plan.
 * Returns a description of each discrepancy.
 */
export async function findDiscrepancies(scenario: Scenario, test: BrokenCase): Promise<string[]> {
  const { broken, correct } = await firstFailure(scenario, test);
  if (broken === undefined || correct === undefined) {
    return ['the deliberately broken code passed every seed'];
  }
  const { check, class: expectedClass = 'safety', says = /./ } = test;
  const isExpected =
    (typeof check === 'string'
      ? broken.check === storedCheckName(check)
      : [broken.checkTitle, broken.check].some((name = '') => check.test(name))) &&
    (expectedClass === 'any' ||
      (broken.verdict === 'violation' && broken.class === expectedClass)) &&
    says.test(broken.reason ?? '');
  return [
    ...(isExpected ? [] : [`broken: ${describeResult(broken)}`]),
    ...(correct.verdict === 'pass' ? [] : [`correct: ${describeResult(correct)}`]),
  ];
}

function describeResult({ verdict, class: kind, check, reason }: FailureDetails): string {
  return [verdict, kind, check, reason].filter((part) => part !== undefined).join(', ');
}
