/** Groups the failures of a generated plan with those of the plans that it shrinks to. */
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { isAsExpected, type RunResult } from '../../../framework/definitions/judge/result.ts';
import { FailureNumbers } from '../../../framework/definitions/judge/failure-key.ts';

/** The failures of one generated plan and of the plans that it shrinks to. */
export interface Family {
  /** Counts the generated plans of this thread. */
  readonly id: number;
  readonly numbers: FailureNumbers;
  /** The first plan that has failed, and the numbers of its failures, which shrinking preserves. */
  first?: { readonly plan: Plan; readonly failures: Set<number> };
}

let generated = 0;
const families = new WeakMap<object, Family>();
/** For each plan that fast-check is trying, a function that makes it discard the plan. */
const skips = new WeakMap<Plan, () => void>();

/**
 * Records how a plan ended, and associates its run with the plan's family.
 * @returns a function that makes fast-check discard the plan, if that is a candidate for shrinking
 *   and has failed in another way than the first plan of its family
 */
export function recordOutcome(
  plan: Plan,
  run: { readonly result: RunResult },
): (() => void) | undefined {
  const family = families.get(plan);
  if (family === undefined || isAsExpected(run.result)) return undefined;
  // A test gets a copy of the run, but the same result.
  families.set(run.result, family);
  const number = family.numbers.of(run.result);
  const first = (family.first ??= { plan, failures: new Set() });
  if (first.plan === plan) first.failures.add(number);
  return first.failures.has(number) ? undefined : skips.get(plan);
}

/** Returns true if fast-check has called the code that created this error. */
export function isInFastCheck(site: Error): boolean {
  return /node_modules[\\/]fast-check[\\/]/.test(site.stack ?? '');
}

/** Returns the family of a failing run, if its plan came from `keepingFailure`. */
export function familyOf(run: { readonly result: RunResult }): Family | undefined {
  return families.get(run.result);
}

/** Makes a generated plan the first of a new family. */
export function startFamily(plan: Plan): void {
  families.set(plan, { id: ++generated, numbers: new FailureNumbers() });
}

/** Adds a plan to the family of the plan that it was shrunk from. */
export function addCandidate(plan: Plan, parent: Plan, skip: () => void): void {
  const family = families.get(parent);
  if (family !== undefined) families.set(plan, family);
  skips.set(plan, skip);
}

/** Notes that fast-check has accepted a plan, which a test may then run outside of the property. */
export function acceptCandidate(plan: Plan): void {
  skips.delete(plan);
}
