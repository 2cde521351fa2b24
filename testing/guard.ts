import type { RunResult } from '../harness/judge/result.ts';
import type { Scenario } from '../harness/define/scenario.ts';
import type { ViolationClass } from '../harness/judge/verdict.ts';
import { firstFailure, type Broken } from './first-failure.ts';

/** A test case that claims that a scenario's check catches some broken layers. */
export interface Guard<Layers extends object = object> extends Broken {
  readonly layers: Layers;
  /** A description of the defect, for the test's title. */
  readonly broken: string;
  readonly scenario: string;
  /** The check that must fail. */
  readonly check: string;
  /** The expected class of violation. Default: safety. */
  readonly class?: ViolationClass;
  /** A pattern that the failure's reason must match. Default: any reason. */
  readonly says?: RegExp;
}

/** Returns rows for `test.each`, each with a title and the test case. */
export function withTitles(guards: readonly Guard[]): [title: string, guard: Guard][] {
  return guards.map((guard) => {
    const { broken, check, scenario } = guard;
    return [`${broken} trips "${check}" in ${scenario}`, guard];
  });
}

/**
 * Verifies that the broken layers fail the check and that the reference passes the same plan.
 * Returns a description of each discrepancy.
 */
export async function findDiscrepancies(scenario: Scenario, guard: Guard): Promise<string[]> {
  const { broken, ours } = await firstFailure(scenario, guard);
  if (broken === undefined || ours === undefined)
    return ['the deliberately broken code passed every seed'];
  const { check, class: kind = 'safety', says = /./ } = guard;
  const trips = broken.verdict === 'violation' && broken.check === check && broken.class === kind;
  return [
    ...(trips && says.test(broken.reason ?? '') ? [] : [`broken: ${describeResult(broken)}`]),
    ...(ours.verdict === 'pass' ? [] : [`ours: ${describeResult(ours)}`]),
  ];
}

function describeResult({ verdict, class: kind, check, reason }: RunResult): string {
  return [verdict, kind, check, reason].filter((part) => part !== undefined).join(', ');
}
