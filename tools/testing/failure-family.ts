/** Groups the failures of a generated plan with those of the plans that it shrinks to. */
import type { Plan } from '../../framework/harness/define/plan.ts';
import { isAsExpected, type RunResult } from '../../framework/harness/judge/result.ts';
import { FailureNumbers } from '../../framework/harness/judge/failure-key.ts';

/** The failures of one generated plan and of the plans that it shrinks to. */
export interface Family {
  /** Counts the generated plans of this thread. */
  readonly id: number;
  /** Shrinking preserves the first failure, which has the number 0. */
  readonly numbers: FailureNumbers;
  /** The latest description of each failure, by number. */
  readonly texts: Map<number, string>;
}

let generated = 0;
const families = new WeakMap<object, Family>();
const failures = new WeakMap<Plan, number>();

/** Records how a plan ended, and associates its run with the plan's family. */
export function recordOutcome(plan: Plan, run: { readonly result: RunResult }): void {
  const family = families.get(plan);
  if (family === undefined || isAsExpected(run.result)) return;
  failures.set(plan, family.numbers.of(run.result));
  families.set(run, family);
}

/** Returns the family of a failing run, if its plan came from `keepingFailure`. */
export function familyOf(run: object): Family | undefined {
  return families.get(run);
}

/** Adds a plan to the family of the plan that it was shrunk from, or else to a new family. */
export function joinFamily(plan: Plan, parent?: Plan): void {
  const family = parent && families.get(parent);
  families.set(
    plan,
    family ?? { id: ++generated, numbers: new FailureNumbers(), texts: new Map() },
  );
}

/** Returns true if a plan has failed in another way than the first plan of its family. */
export function hasSlipped(plan: Plan): boolean {
  return (failures.get(plan) ?? 0) > 0;
}
